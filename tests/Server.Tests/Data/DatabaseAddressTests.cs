using ClusterPortal.Server.Data;
using Npgsql;

namespace ClusterPortal.Server.Tests.Data;

public sealed class DatabaseAddressTests
{
    [Theory]
    [InlineData("", 3, 15, 10, 40)]
    [InlineData("timeout=15;CommandTimeout=30", 15, 30, 10, 40)]
    [InlineData("KeepAlive=0;MaxPoolSize=20", 3, 15, 0, 20)]
    public void Limits_in_the_connection_string_replace_the_defaults(string given, int connect, int command, int keepalive, int pool)
    {
        var used = new NpgsqlConnectionStringBuilder(DatabaseAddress.Of("Host=db;" + given, null, connectSeconds: 3).Pooled);
        Assert.Equal((connect, command, keepalive, pool), (used.Timeout, used.CommandTimeout, used.KeepAlive, used.MaxPoolSize));
    }
}
