using System.Runtime.InteropServices;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>Builds seccomp programs from blocks of classic BPF. A block that ends in a verdict never falls through.</summary>
public static class Bpf
{
    private const ushort Load = 0x20, And = 0x54, Jump = 0x05, JumpIfEqual = 0x15, JumpIfAtLeast = 0x35, JumpIfAnyBit = 0x45, Return = 0x06;
    private const uint NumberOffset = 0, ArchitectureOffset = 4, ArgumentsOffset = 16;
    private const int NoSuchCall = 38;
    private const int MaxLinearSearchLength = 6;

    public static Instruction[] Allow => [new(Return, 0, 0, 0x7FFF0000)];

    /// <summary>The call waits for <see cref="CallSupervisor"/>.</summary>
    public static Instruction[] Supervise => [new(Return, 0, 0, 0x7FC00000)];

    /// <summary>ENOSYS, after which libraries use an older call.</summary>
    public static Instruction[] Missing => Fail(NoSuchCall);

    public static Instruction[] Fail(int errno) => [new(Return, 0, 0, 0x50000 | (uint)errno)];

    /// <summary>Runs a block if the low 32 bits of an argument have one of the values.</summary>
    public static Instruction[] If(int argument, uint[] values, Instruction[] then) => [LoadLow(argument), .. Match(values, then)];

    public static Instruction[] IfMasked(int argument, uint mask, uint[] values, Instruction[] then) =>
        [LoadLow(argument), new(And, 0, 0, mask), .. Match(values, then)];

    public static Instruction[] IfAnyBit(int argument, uint bits, Instruction[] then) =>
        [LoadLow(argument), new(JumpIfAnyBit, 0, checked((byte)then.Length), bits), .. then];

    public static Instruction[] IfNull(int argument, Instruction[] then) =>
        If(argument, [0], [new(Load, 0, 0, LoadLow(argument).Value + 4), .. Match([0], then)]);

    /// <summary>A whole program. Calls without a rule are allowed, except those of another ABI and those that are too new.</summary>
    public static Instruction[] Program(IReadOnlyDictionary<SystemCall, Instruction[]> rules) =>
    [
        new(Load, 0, 0, ArchitectureOffset),
        new(JumpIfEqual, 1, 0, SystemCall.AuditArchitecture),
        .. Missing,
        new(Load, 0, 0, NumberOffset),
        new(JumpIfAtLeast, 0, 1, SystemCall.FirstUnknown),
        .. Missing,
        .. Search([.. rules.Where(static rule => rule.Key.Number >= 0).OrderBy(static rule => rule.Key.Number)]),
    ];

    public static byte[] ToBytes(Instruction[] program) => MemoryMarshal.AsBytes(program.AsSpan()).ToArray();

    private static Instruction LoadLow(int argument) => new(Load, 0, 0, ArgumentsOffset + (8 * (uint)argument));

    private static Instruction[] Match(uint[] values, Instruction[] then)
    {
        var tests = values.Select((value, index) => index < values.Length - 1
            ? new Instruction(JumpIfEqual, (byte)(values.Length - 1 - index), 0, value)
            : new Instruction(JumpIfEqual, 0, checked((byte)then.Length), value));
        return [.. tests, .. then];
    }

    /// <summary>
    /// Uses a binary search, because the kernel evaluates a new filter once for every call number. Before Linux 5.11, it evaluates the
    /// filter on every call.
    /// </summary>
    private static Instruction[] Search(KeyValuePair<SystemCall, Instruction[]>[] rules)
    {
        if (rules.Length <= MaxLinearSearchLength)
        {
            return [.. rules.SelectMany(static rule => Match([(uint)rule.Key.Number], rule.Value)), .. Allow];
        }

        var middle = rules.Length / 2;
        var below = Search(rules[..middle]);
        return
        [
            new(JumpIfAtLeast, 0, 1, (uint)rules[middle].Key.Number),
            new(Jump, 0, 0, (uint)below.Length),
            .. below,
            .. Search(rules[middle..]),
        ];
    }

    /// <summary><c>struct sock_filter</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct Instruction(ushort Code, byte IfTrue, byte IfFalse, uint Value);
}
