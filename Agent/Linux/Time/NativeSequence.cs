using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Time;

/// <summary>
/// Calls two functions of the C library one after the other with no managed code in between, so the second runs even while the garbage
/// collector keeps all managed threads stopped. It links two contexts of makecontext(3). For one thread at a time.
/// </summary>
internal sealed unsafe partial class NativeSequence : IDisposable
{
    /// <summary>ucontext_t has 968 bytes on x86-64, and 4,560 on arm64.</summary>
    private const int ContextSize = 8 * 1024;

    private const int StackSize = 56 * 1024;
    private const int SlotSize = ContextSize + StackSize;
    private const int SignalSetSize = 128;
    private const int SetMask = 2; // SIG_SETMASK

    private readonly byte* _memory = (byte*)NativeMemory.AlignedAlloc((2 * SlotSize) + ContextSize, 64);

    public static nint Function(string name) => NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);

    /// <summary>Results are discarded. No signal interrupts the calls, because the runtime's handlers do not know these stacks.</summary>
    public void Run(Call first, Call second)
    {
        var all = stackalloc byte[SignalSetSize];
        var before = stackalloc byte[SignalSetSize];
        _ = FillSet(all);
        _ = Mask(SetMask, all, before);
        var caller = _memory + (2 * SlotSize);
        Prepare(_memory + SlotSize, second, next: caller);
        Prepare(_memory, first, next: _memory + SlotSize);
        _ = SwapContext(caller, _memory);
        _ = Mask(SetMask, before, null);
    }

    public void Dispose() => NativeMemory.AlignedFree(_memory);

    private static void Prepare(byte* slot, Call call, byte* next)
    {
        _ = GetContext(slot);
        var head = (ContextHead*)slot;
        head->Next = next;
        head->Stack = slot + ContextSize;
        head->StackSize = StackSize;
        MakeContext(slot, call.Function, 4, call.First, call.Second, call.Third, call.Fourth);
    }

    [LibraryImport("libc", EntryPoint = "getcontext")]
    private static partial int GetContext(byte* context);

    /// <summary>Variadic in C. On x86-64 and arm64 Linux the arguments are passed alike, and glibc keeps all their 64 bits.</summary>
    [LibraryImport("libc", EntryPoint = "makecontext")]
    private static partial void MakeContext(byte* context, nint function, int count, nint first, nint second, nint third, nint fourth);

    [LibraryImport("libc", EntryPoint = "swapcontext")]
    private static partial int SwapContext(byte* saved, byte* next);

    [LibraryImport("libc", EntryPoint = "sigfillset")]
    private static partial int FillSet(byte* signals);

    [LibraryImport("libc", EntryPoint = "sigprocmask")]
    private static partial int Mask(int how, byte* signals, byte* before);

    internal readonly record struct Call(nint Function, nint First, nint Second = 0, nint Third = 0, nint Fourth = 0);

    /// <summary>uc_link and uc_stack, which are at the same place on both processors.</summary>
    [StructLayout(LayoutKind.Explicit)]
    private struct ContextHead
    {
        [FieldOffset(8)] public byte* Next;
        [FieldOffset(16)] public byte* Stack;
        [FieldOffset(32)] public nuint StackSize;
    }
}
