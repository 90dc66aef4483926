using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>The nf_tables messages for tables, chains, sets and elements.</summary>
internal static class GateMessages
{
    /// <summary>The list is one attribute, which has at most 64 KiB.</summary>
    private const int ElementsInAMessage = 1_000;

    public static void Table(this NftBatch batch, NftFamily family)
    {
        using (batch.Begin(family, NftConstants.NewTable, NetlinkConstants.Create))
            batch.Writer.Put(NftConstants.TableName, batch.TableName);
    }

    public static void DeleteTable(this NftBatch batch, NftFamily family)
    {
        using (batch.Begin(family, NftConstants.DeleteTable, 0))
            batch.Writer.Put(NftConstants.TableName, batch.TableName);
    }

    /// <summary>Deletes the table whether it is there or not.</summary>
    public static void DestroyTable(this NftBatch batch, NftFamily family)
    {
        batch.Table(family);
        batch.DeleteTable(family);
    }

    public static void Set(this NftBatch batch, NftSet set)
    {
        using (batch.Begin(set.Family, NftConstants.NewSet, NetlinkConstants.Create))
        {
            var writer = batch.Writer;
            writer.Put(NftConstants.SetTable, batch.TableName);
            writer.Put(NftConstants.SetName, set.Name);
            if (set.Timeout)
                writer.PutNetwork(NftConstants.SetFlags, NftConstants.TimeoutFlag);
            writer.PutNetwork(NftConstants.SetKeyType, set.KeyType);
            writer.PutNetwork(NftConstants.SetKeyLength, (uint)set.KeyLength);
            writer.PutNetwork(NftConstants.SetId, set.Id);
        }
    }

    /// <param name="hook">Null: a chain that is entered from others.</param>
    public static void Chain(this NftBatch batch, NftFamily family, string name, (uint Number, int Priority)? hook = null)
    {
        using (batch.Begin(family, NftConstants.NewChain, NetlinkConstants.Create))
        {
            var writer = batch.Writer;
            writer.Put(NftConstants.ChainTable, batch.TableName);
            writer.Put(NftConstants.ChainName, name);
            if (hook is not var (number, priority))
                return;
            using (writer.Nest(NftConstants.ChainHook))
            {
                writer.PutNetwork(NftConstants.HookNumber, number);
                writer.PutNetwork(NftConstants.HookPriority, unchecked((uint)priority));
            }

            writer.PutNetwork(NftConstants.ChainPolicy, NftConstants.Accept);
            writer.Put(NftConstants.ChainType, "filter");
        }
    }

    /// <summary>Deletes its rules too.</summary>
    public static void DeleteChain(this NftBatch batch, NftFamily family, string name)
    {
        using (batch.Begin(family, NftConstants.DeleteChain, 0))
        {
            batch.Writer.Put(NftConstants.ChainTable, batch.TableName);
            batch.Writer.Put(NftConstants.ChainName, name);
        }
    }

    /// <summary>Adds or deletes one element.</summary>
    /// <param name="timeoutMilliseconds">After which the kernel takes it out by itself; 0: never.</param>
    public static void Element(this NftBatch batch, ushort message, NftSet set, ReadOnlySpan<byte> key, ulong timeoutMilliseconds = 0)
    {
        using (BeginElements(batch, message, set))
        using (batch.Writer.Nest(NftConstants.Elements))
            PutElement(batch.Writer, key, timeoutMilliseconds);
    }

    /// <summary>Adds or deletes those of the addresses that are of the set's IP version.</summary>
    public static void Elements(this NftBatch batch, ushort message, NftSet set, IEnumerable<IPAddress> addresses)
    {
        Span<byte> key = stackalloc byte[16];
        var family = set.KeyLength == key.Length ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        foreach (var chunk in addresses.Where(address => address.AddressFamily == family).Chunk(ElementsInAMessage))
        {
            using (BeginElements(batch, message, set))
            using (batch.Writer.Nest(NftConstants.Elements))
            {
                foreach (var address in chunk)
                {
                    address.TryWriteBytes(key, out var length);
                    PutElement(batch.Writer, key[..length], 0);
                }
            }
        }
    }

    public static void Flush(this NftBatch batch, NftSet set) => BeginElements(batch, NftConstants.DeleteElement, set).Dispose();

    private static NetlinkWriter.Scope BeginElements(NftBatch batch, ushort message, NftSet set)
    {
        var scope = batch.Begin(set.Family, message, message == NftConstants.NewElement ? NetlinkConstants.Create : (ushort)0);
        batch.Writer.Put(NftConstants.ElementsTable, batch.TableName);
        batch.Writer.Put(NftConstants.ElementsSet, set.Name);
        return scope;
    }

    private static void PutElement(NetlinkWriter writer, scoped ReadOnlySpan<byte> key, ulong timeoutMilliseconds)
    {
        using (writer.Nest(NftConstants.ListElement))
        {
            using (writer.Nest(NftConstants.ElementKey))
                writer.Put(NftConstants.DataValue, key);
            if (timeoutMilliseconds != 0)
                writer.PutNetwork(NftConstants.ElementTimeout, timeoutMilliseconds);
        }
    }
}
