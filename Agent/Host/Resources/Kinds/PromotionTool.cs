using ClusterPortal.Agent.Host.Platform.Storage;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// Stands in for Pacemaker's crm_master and crm_attribute, with which a promotable OCF agent sets its promotion score. The score goes
/// into the file that <see cref="FileVariable"/> names.
/// </summary>
internal static class PromotionTool
{
    public const string FileVariable = "CLUSTERPORTAL_SCORE_FILE";

    /// <summary>Of the file that names the option that the tool last refused. Values are left out: they may be secret.</summary>
    public const string RefusalSuffix = ".refused";

    private const string Script = """
        #!/bin/sh
        # Written by clusterportal-agent. Keeps the promotion score of the OCF resource agent that calls it.
        file=${CLUSTERPORTAL_SCORE_FILE:?}
        refuse() {
            echo "${0##*/}: ClusterPortal supports only the promotion score of the local node" >&2
            echo "${0##*/} $1" >"$file.refused"
            exit 1
        }
        action=query value= fallback= quiet= node= name=
        [ "${0##*/}" != crm_master ] || name=master-$OCF_RESOURCE_INSTANCE
        while [ $# -gt 0 ]; do
            option=$1
            shift
            case $option in
                --*=*) set -- "${option%%=*}" "${option#*=}" "$@" ;;
                -[vlNUnrtdp]?*) set -- "${option%"${option#-?}"}" "${option#-?}" "$@" ;;
                -v | --update | --attr-value) action=update value=$1; shift ;;
                -D | --delete | --delete-attr) action=delete ;;
                -G | --query | --get-value) action=query ;;
                -q | -Q | --quiet) quiet=yes ;;
                -d | --default) fallback=$1; shift ;;
                -N | -U | --node | --uname) node=$1; shift ;;
                -n | --name | --attr-name) name=$1; shift ;;
                -p | --promotion) case $1 in "" | -*) name=master-$OCF_RESOURCE_INSTANCE ;; *) name=master-$1; shift ;; esac ;;
                -r | --resource) name=master-$1; shift ;;
                -l | --lifetime | -t | --type) shift ;;
                -*) refuse "$option" ;;
                *) refuse ARGUMENT ;;
            esac
        done
        [ "$name" = "master-$OCF_RESOURCE_INSTANCE" ] || refuse "--name $name"
        case $node in "" | "$OCF_RESKEY_CRM_meta_on_node" | "$(uname -n)") ;; *) refuse "--node $node" ;; esac
        case $action in
            update) printf '%s\n' "$value" >"$file.$$" && mv -f "$file.$$" "$file" && rm -f "$file.refused" ;;
            delete) rm -f "$file" ;;
            query)
                value=$(cat "$file" 2>/dev/null) || value=$fallback
                [ -n "$value" ] || exit 105
                if [ -n "$quiet" ]; then echo "$value"; else echo "scope=status name=$name value=$value"; fi ;;
        esac

        """;

    public static void Install(string folder) => ScriptFiles.Install(folder, ["crm_master", "crm_attribute"], Script);
}
