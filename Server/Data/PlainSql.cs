using Npgsql;

namespace ClusterPortal.Server.Data;

internal static class PlainSql
{
    /// <summary>A command with these values for $1, $2 and so on.</summary>
    public static NpgsqlCommand Command(this NpgsqlDataSource source, string sql, params object[] values)
    {
        var command = source.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new() { Value = value });
        return command;
    }
}
