using static ClusterPortal.Agent.Linux.Gate.BpfRegister;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>R0: results; R1 to R5: arguments, lost in a call; R6 to R9: kept across calls; Frame: the top of the stack.</summary>
internal enum BpfRegister : byte
{
    R0, R1, R2, R3, R4, R5, R6, R7, R8, R9, Frame,
}

/// <summary>Conditions of a jump; comparisons are unsigned.</summary>
internal enum BpfTest : byte
{
    Equal = 0x10,
    Greater = 0x20,
    AtLeast = 0x30,
    AnyBit = 0x40,
    NotEqual = 0x50,
    Less = 0xa0,
}

/// <summary>The width of a load or store.</summary>
internal enum BpfWidth : byte
{
    Four = 0x00,
    Two = 0x08,
    One = 0x10,
    Eight = 0x18,
}

/// <summary>Encodes the few eBPF instructions that the filter needs (RFC 9669), with named jump targets.</summary>
internal sealed class BpfAssembler
{
    private const int FromRegister = 0x08;

    private readonly List<ulong> _code = [];
    private readonly Dictionary<string, int> _labels = new(StringComparer.Ordinal);
    private readonly List<(int At, string Label)> _jumps = [];

    public void Label(string name) => _labels.Add(name, _code.Count);

    public void Move(BpfRegister to, int value) => Emit(0xb7, to, R0, 0, value);

    public void Move(BpfRegister to, BpfRegister from) => Emit(0xb7 | FromRegister, to, from, 0, 0);

    public void Add(BpfRegister to, int value) => Emit(0x07, to, R0, 0, value);

    public void Add(BpfRegister to, BpfRegister value) => Emit(0x07 | FromRegister, to, value, 0, 0);

    public void Multiply(BpfRegister to, int factor) => Emit(0x27, to, R0, 0, factor);

    public void And(BpfRegister to, int bits) => Emit(0x57, to, R0, 0, bits);

    public void FromNetworkOrder(BpfRegister register, int bits) => Emit(0xdc, register, R0, 0, bits);

    public void Subtract(BpfRegister from, BpfRegister value) => Emit(0x17 | FromRegister, from, value, 0, 0);

    public void Or(BpfRegister to, int bits) => Emit(0x47, to, R0, 0, bits);

    public void Load(BpfWidth width, BpfRegister to, BpfRegister pointer, short offset) => Emit(0x61 | (int)width, to, pointer, offset, 0);

    public void Store(BpfWidth width, BpfRegister pointer, short offset, int value) => Emit(0x62 | (int)width, pointer, R0, offset, value);

    public void Store(BpfWidth width, BpfRegister pointer, short offset, BpfRegister value) =>
        Emit(0x63 | (int)width, pointer, value, offset, 0);

    /// <summary>A map, as the argument of a helper (BPF_PSEUDO_MAP_FD).</summary>
    public void MoveMap(BpfRegister to, int descriptor) => Wide(to, 1, descriptor);

    /// <summary>A pointer to the only value of an array map (BPF_PSEUDO_MAP_VALUE).</summary>
    public void MoveMapValue(BpfRegister to, int descriptor) => Wide(to, 2, descriptor);

    public void Call(int helper) => Emit(0x85, R0, R0, 0, helper);

    public void Jump(string label) => Branch(0x05, R0, R0, 0, label);

    public void JumpIf(BpfRegister left, BpfTest test, int right, string label) => Branch(0x05 | (int)test, left, R0, right, label);

    public void JumpIf(BpfRegister left, BpfTest test, BpfRegister right, string label) =>
        Branch(0x05 | (int)test | FromRegister, left, right, 0, label);

    public void Return(int value)
    {
        Move(R0, value);
        Emit(0x95, R0, R0, 0, 0);
    }

    public ulong[] Finish()
    {
        var code = _code.ToArray();
        foreach (var (at, label) in _jumps)
            code[at] |= (ulong)(ushort)(_labels[label] - at - 1) << 16;
        return code;
    }

    private void Branch(int operation, BpfRegister left, BpfRegister right, int value, string label)
    {
        _jumps.Add((_code.Count, label));
        Emit(operation, left, right, 0, value);
    }

    private void Wide(BpfRegister to, int kind, long value)
    {
        Emit(0x18, to, (BpfRegister)kind, 0, (int)value);
        Emit(0, R0, R0, 0, (int)(value >> 32));
    }

    private void Emit(int operation, BpfRegister to, BpfRegister from, short offset, int value) =>
        _code.Add((uint)operation | ((ulong)to << 8) | ((ulong)from << 12) | ((ulong)(ushort)offset << 16) | ((ulong)(uint)value << 32));
}
