using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>
/// Keywords of keepalived 1.2 to 2.4 that the topology has no field for. Each is either harmless to drop, or a warning that says what
/// will differ. The tables do not tell blocks apart: keepalived skips a keyword in the wrong block, which has the same result.
/// </summary>
internal static class KeepalivedDirectives
{
    private static readonly FrozenDictionary<string, Sentence> Harmless = Table(
        ($"How mail is sent is set in the portal, once for all clusters.",
            "notification_email_from smtp_server smtp_helo_name smtp_connect_timeout smtp_alert smtp_alert_vrrp smtp_alert_checker "
            + "no_email_faults email_faults no_checker_emails"),
        ($"Concerns only keepalived's own processes, files and logs.",
            "vrrp_priority checker_priority bfd_priority vrrp_no_swap checker_no_swap bfd_no_swap vrrp_rt_priority checker_rt_priority "
            + "bfd_rt_priority vrrp_rlimit_rttime checker_rlimit_rttime bfd_rlimit_rttime vrrp_rlimit_rtime checker_rlimit_rtime "
            + "bfd_rlimit_rtime vrrp_cpu_affinity checker_cpu_affinity bfd_cpu_affinity max_auto_priority min_auto_priority_delay "
            + "process_names process_name vrrp_process_name checker_process_name lvs_process_name bfd_process_name main_process_name "
            + "use_pid_dir umask child_wait_time instance random_seed debug include_check use_symlink_paths "
            + "reload_check_config reload_time_file reload_repeat reload_file reload_date_specified config_save_dir data_use_instance "
            + "tmp_config_directory keep_script_fds state_file_location json_version namespace_with_ipsets checker_log_all_failures "
            + "log_all_failures log_unknown_vrids vrrp_netlink_cmd_rcv_bufs vrrp_netlink_cmd_rcv_bufs_force vrrp_netlink_monitor_rcv_bufs "
            + "vrrp_netlink_monitor_rcv_bufs_force lvs_netlink_cmd_rcv_bufs lvs_netlink_cmd_rcv_bufs_force lvs_netlink_monitor_rcv_bufs "
            + "lvs_netlink_monitor_rcv_bufs_force process_monitor_rcv_bufs process_monitor_rcv_bufs_force vrrp_rx_bufs_policy "
            + "vrrp_rx_bufs_multiplier kernel_rx_buf_size regex_stack snmp_socket snmp_name snmp_vs_stats_update_interval "
            + "snmp_rs_stats_update_interval dbus_service_name dbus_no_interface_name startup_script_timeout shutdown_script_timeout "
            + "vrrp_notify_priority_changes notify_priority_changes fifo_write_vrrp_states_on_reload rs_init_notifies omega hashed "
            + "timer_expired_backup thread_timer_expired"),
        ($"A detail of VRRP. The agents use their own signed heartbeats.",
            "vrrp_mcast_group4 vrrp_mcast_group6 mcast_dst_ip vrrp_skip_check_adv_addr skip_check_adv_addr vrrp_check_unicast_src "
            + "check_unicast_src vrrp_lower_prio_no_advert lower_prio_no_advert vrrp_higher_prio_send_advert higher_prio_send_advert "
            + "vrrp_owner_ignore_adverts owner_ignore_adverts vrrp_iptables vrrp_ipsets vrrp_nftables nftables iptables nftables_priority "
            + "nftables_counters nftables_ifindex disable_local_igmp vmac_xmit_base vmac_addr_prefix old_unicast_checksum "
            + "v3_checksum_as_v2 checksum_compatibility native_ipv6 unicast_ttl unicast_fault_no_peer no_virtual_ipaddress accept "
            + "promote_secondaries"),
        ($"The agent follows interfaces by itself, also those that appear later.",
            "linkbeat_use_polling linkbeat_interfaces dynamic_interfaces"),
        ($"Every address announces itself with a burst of gratuitous ARP; arpBurst of the address says how many.",
            "vrrp_garp_master_delay vrrp_garp_master_repeat vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat "
            + "vrrp_garp_master_refresh_repeat vrrp_garp_interval vrrp_gna_interval vrrp_min_garp garp_master_delay garp_master_repeat "
            + "garp_lower_prio_delay garp_lower_prio_repeat garp_master_refresh_repeat garp_interval gna_interval garp_group"),
        ($"Foreign and old entries of the table are left alone and shown; it is never flushed.",
            "lvs_flush lvs_flush_on_stop lvs_flush_onstop nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark"),
        ($"The agent has its own implementation of health checks, with the same result.",
            "warmup ha_suspend fast_recovery http_protocol enable_sni tls_compliant"));

    private static readonly FrozenDictionary<string, Sentence> Lost = Table(
        ($"The agent does not check who may write to a script. Let only root write to the scripts and their directories.",
            "enable_script_security"),
        ($"BFD is not supported, so a BFD session no longer moves the group. Track a script instead.", "bfd bfd_instance track_bfd"),
        ($"This script is not run. Use a notify hook of the group, or a webhook.", "notify_deleted notify_master_rx_lower_pri"),
        ($"This script is not run. Add it to the agent's systemd unit.", "startup_script shutdown_script"),
        ($"Nothing is written to the FIFO. Use a notify hook of the group, or a webhook.",
            "notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script lvs_notify_fifo lvs_notify_fifo_script"),
        ($"The agent has no SNMP or D-Bus interface. Monitor the cluster by REST, events or Prometheus metrics.",
            "enable_snmp enable_snmp_vrrp enable_snmp_checker enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3 enable_traps "
            + "enable_snmp_keepalived enable_dbus"),
        ($"The agent does not set static addresses, routes or rules. Add them to the host's network configuration.",
            "static_ipaddress static_routes static_rules track_group"),
        ($"The agent runs in the network namespace and VRF that it is started in. Set that in its systemd unit.",
            "net_namespace net_namespace_ipvs vrf"),
        ($"The agent sends gratuitous ARP after a move or a link change, and every 20 s.",
            "vrrp_garp_master_refresh garp_master_refresh vrrp_garp_extra_if garp_extra_if"),
        ($"Only IPv4 VIPs on the interface of use_vmac get a virtual MAC. Others use their owner's MAC address.",
            "use_vmac use_vmac_addr vmac_addr use_ipvlan"),
        ($"keepalived may drop packets to the VIPs in this mode. The agent accepts them; use a firewall rule to drop them.",
            "no_accept vrrp_strict strict_mode"),
        ($"A group leaves a node as soon as the interface of one of its VIPs loses its carrier.",
            "interface_up_down_delays"),
        ($"The agent does not watch the source address. Its loss shows as lost heartbeats.", "track_src_ip"),
        ($"The agent starts without this delay. At its first start it waits for the other nodes for up to initdeadMs.",
            "vrrp_startup_delay"),
        ($"Not supported: the fallback takes over only when no real server is left. minimumServers raises an alert earlier.",
            "quorum hysteresis"),
        ($"This script is not run. Use alerts for changes of real servers, or fallbackCommand for an empty pool.",
            "quorum_up quorum_down notify_up notify_down"),
        ($"Not supported: checks use the source address and route that the kernel chooses. The real servers must accept that.",
            "bindto bind_if bind_port fwmark"),
        ($"Not supported: the fallback is removed from the table when a real server returns, and its connections end.",
            "sorry_server_inhibit"),
        ($"Not supported: a new service starts with all its real servers, until their first checks have failed.", "alpha"),
        ($"HTTPS checks present no client certificate and do not use this CA.", "SSL"));

    /// <summary>Accounts for a statement that its block's reader did not take.</summary>
    /// <param name="taken">The reader's keywords, for a hint at a misspelt one.</param>
    public static void Other(Statement statement, IEnumerable<string> taken)
    {
        if (Harmless.TryGetValue(statement.Name, out var reason))
            statement.Ignore(reason);
        else if (!Lost.TryGetValue(statement.Name, out var loss))
            Unknown(statement, taken);
        else if (IsDefault(statement))
            statement.Ignore($"This value changes nothing.");
        else
            statement.Lose(loss);
    }

    public static void Unknown(Statement statement, IEnumerable<string> taken) => statement.Lose(WarningKind.AsBefore,
        $"keepalived 2 does not know {statement.Name} in this block and skips it. So does the import."
        + $"{Spelling.Meant(taken.Where(keyword => keyword != statement.Name), statement.Name)}");

    private static bool IsDefault(Statement statement) => statement.Name switch
    {
        "quorum" => statement.Value is "1",
        "alpha" or "strict_mode" => !statement.IsOn(),
        _ => statement.Value is "0",
    };

    private static FrozenDictionary<string, Sentence> Table(params (Sentence Reason, string Names)[] entries) => entries
        .SelectMany(entry => entry.Names.Split(' ').Select(name => KeyValuePair.Create(name, entry.Reason)))
        .ToFrozenDictionary(StringComparer.Ordinal);
}
