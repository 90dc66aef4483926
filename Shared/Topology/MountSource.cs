namespace ClusterPortal.Shared.Topology;

/// <summary>The ways to name what is mounted.</summary>
public static class MountSource
{
    private static readonly (string Option, string Tag)[] Options =
        [("--label", "LABEL="), ("--uuid", "UUID="), ("-L", "LABEL="), ("-U", "UUID=")];

    /// <summary>The source as one argument of mount(8): the OCF agent's <c>-L name</c> becomes <c>LABEL=name</c>.</summary>
    public static string Argument(string device)
    {
        foreach (var (option, tag) in Options)
        {
            if (device.StartsWith(option, StringComparison.Ordinal))
                return tag + device[option.Length..].TrimStart(' ', '\t', '=');
        }

        return device;
    }
}
