using System.Buffers.Binary;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>Where a payload expression counts from: NFT_PAYLOAD_*_HEADER.</summary>
internal enum PacketHeader : uint
{
    Link = 0,
    Network = 1,
    Transport = 2,
}

/// <summary>What a meta expression loads: NFT_META_*.</summary>
internal enum PacketMeta : uint
{
    In = 4,
    Out = 5,
    InName = 6,
    InType = 8,
    Family = 15,
    TransportProtocol = 16,
}

/// <summary>The expressions of a rule, each through register 1, as linux/netfilter/nf_tables.h lays them out.</summary>
internal readonly ref struct NftExpressions(NetlinkWriter writer)
{
    private readonly NetlinkWriter _writer = writer;

    /// <summary>meta = value, else the rule does not match.</summary>
    public void Match(PacketMeta meta, ReadOnlySpan<byte> value)
    {
        Load(meta);
        Equal(value);
    }

    /// <summary>The packet's bytes = value.</summary>
    public void Match(PacketHeader header, uint offset, ReadOnlySpan<byte> value)
    {
        Load(header, offset, (uint)value.Length);
        Equal(value);
    }

    /// <summary>The packet's bytes are an element of the set.</summary>
    public void MatchSet(PacketHeader header, uint offset, NftSet set)
    {
        Load(header, offset, (uint)set.KeyLength);
        LookUp(set);
    }

    /// <summary>The packet is of this IP version, and the address at the offset is an element of the set.</summary>
    public void MatchSet(IpVersion ip, uint offset, NftSet set)
    {
        Match(PacketMeta.Family, [ip.Protocol]);
        MatchSet(PacketHeader.Network, offset, set);
    }

    public void MatchSet(PacketMeta meta, NftSet set)
    {
        Load(meta);
        LookUp(set);
    }

    public void MatchOutsideSet(PacketMeta meta, NftSet set)
    {
        Load(meta);
        LookUp(set, inverted: true);
    }

    /// <summary>The 32 bits at this offset of the network header fit the pattern, whatever the IP version.</summary>
    public void Match(uint offset, AddressPattern pattern)
    {
        if (pattern.Mask != 0)
            MatchBits(offset, pattern.Mask, pattern.Value, inverted: false);
        if (pattern.AnyOf != 0)
            MatchBits(offset, pattern.AnyOf, 0, inverted: true);
    }

    /// <summary><c>fib daddr type local</c>, or <c>saddr</c>.</summary>
    public void MatchLocal(bool destination)
    {
        using (Expression("fib"))
        using (_writer.Nest(NftConstants.ExpressionData))
        {
            _writer.PutNetwork(1, NftConstants.Register); // NFTA_FIB_DREG
            _writer.PutNetwork(2, 3u); // NFTA_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE
            _writer.PutNetwork(3, destination ? 2u : 1u); // NFTA_FIB_FLAGS, NFTA_FIB_F_DADDR or _SADDR
        }

        Equal(BitConverter.GetBytes(2u)); // RTN_LOCAL
    }

    public void Verdict(uint code, string? chain = null)
    {
        using (Expression("immediate"))
        using (_writer.Nest(NftConstants.ExpressionData))
        {
            _writer.PutNetwork(1, NftConstants.VerdictRegister); // NFTA_IMMEDIATE_DREG
            using (_writer.Nest(2)) // NFTA_IMMEDIATE_DATA
            using (_writer.Nest(NftConstants.DataVerdict))
            {
                _writer.PutNetwork(NftConstants.VerdictCode, code);
                if (chain is not null)
                    _writer.Put(NftConstants.VerdictChain, chain);
            }
        }
    }

    private void MatchBits(uint offset, uint mask, uint value, bool inverted)
    {
        Load(PacketHeader.Network, offset, sizeof(uint));
        if (mask != uint.MaxValue)
        {
            using (Expression("bitwise"))
            using (_writer.Nest(NftConstants.ExpressionData))
            {
                _writer.PutNetwork(1, NftConstants.Register); // NFTA_BITWISE_SREG
                _writer.PutNetwork(2, NftConstants.Register); // NFTA_BITWISE_DREG
                _writer.PutNetwork(3, (uint)sizeof(uint)); // NFTA_BITWISE_LEN
                using (_writer.Nest(4)) // NFTA_BITWISE_MASK
                    _writer.PutNetwork(NftConstants.DataValue, mask);
                using (_writer.Nest(5)) // NFTA_BITWISE_XOR
                    _writer.PutNetwork(NftConstants.DataValue, 0u);
            }
        }

        var bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, value);
        Equal(bytes, inverted);
    }

    private void LookUp(NftSet set, bool inverted = false)
    {
        using (Expression("lookup"))
        using (_writer.Nest(NftConstants.ExpressionData))
        {
            _writer.Put(1, set.Name); // NFTA_LOOKUP_SET
            _writer.PutNetwork(2, NftConstants.Register); // NFTA_LOOKUP_SREG
            _writer.PutNetwork(4, set.Id); // NFTA_LOOKUP_SET_ID
            if (inverted)
                _writer.PutNetwork(5, 1u); // NFTA_LOOKUP_FLAGS, NFT_LOOKUP_F_INV
        }
    }

    private void Load(PacketMeta meta)
    {
        using (Expression("meta"))
        using (_writer.Nest(NftConstants.ExpressionData))
        {
            _writer.PutNetwork(1, NftConstants.Register); // NFTA_META_DREG
            _writer.PutNetwork(2, (uint)meta); // NFTA_META_KEY
        }
    }

    private void Load(PacketHeader header, uint offset, uint length)
    {
        using (Expression("payload"))
        using (_writer.Nest(NftConstants.ExpressionData))
        {
            _writer.PutNetwork(1, NftConstants.Register); // NFTA_PAYLOAD_DREG
            _writer.PutNetwork(2, (uint)header); // NFTA_PAYLOAD_BASE
            _writer.PutNetwork(3, offset); // NFTA_PAYLOAD_OFFSET
            _writer.PutNetwork(4, length); // NFTA_PAYLOAD_LEN
        }
    }

    private void Equal(ReadOnlySpan<byte> value, bool inverted = false)
    {
        using (Expression("cmp"))
        using (_writer.Nest(NftConstants.ExpressionData))
        {
            _writer.PutNetwork(1, NftConstants.Register); // NFTA_CMP_SREG
            _writer.PutNetwork(2, inverted ? 1u : 0u); // NFTA_CMP_OP, NFT_CMP_NEQ or NFT_CMP_EQ
            using (_writer.Nest(3)) // NFTA_CMP_DATA
                _writer.Put(NftConstants.DataValue, value);
        }
    }

    private NetlinkWriter.Scope Expression(string name)
    {
        var scope = _writer.Nest(NftConstants.ListElement);
        _writer.Put(NftConstants.ExpressionName, name);
        return scope;
    }
}
