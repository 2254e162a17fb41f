using MgrPlatform.Benchmarks.Groups;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>What the OSDs of a crowd report, encoded in advance: 129 counters each, and their share of the PGs.</summary>
internal sealed class CrowdReports
{
    private const int Counters = 129;
    private const int Rounds = 4;

    private readonly byte[][][] _pgs;
    private readonly byte[][] _first;
    private readonly byte[][] _later;

    public CrowdReports(int count)
    {
        var scene = new PgScene(count);
        _pgs = [.. Enumerable.Range(1, Rounds).Select(scene.Reports)];
        PerfCounterType[] types = [.. Enumerable.Range(0, Counters).Select(static number => new PerfCounterType(
            $"osd.counter_{number:000}", "what it counts", "c", Kind(number), 5, PerfCounterUnit.None))];
        var packed = PerfCounterSession.Pack(
            types, [.. types.Select(static (_, at) => new PerfCounterValue((ulong)at * 1000, 10, 10))]);
        _first = [.. Enumerable.Range(0, count).Select(
            osd => MessageCodec.EncodeFront(new MMgrReport { DaemonName = $"{osd}", Declared = types, Packed = packed }))];
        _later = [.. Enumerable.Range(0, count).Select(
            osd => MessageCodec.EncodeFront(new MMgrReport { DaemonName = $"{osd}", Packed = packed }))];
    }

    /// <param name="isFirst">Of this connection: it declares the counters.</param>
    public void Send(CrowdMember daemon, int osd, long round, bool isFirst)
    {
        bool Sent(MessageKind kind, byte[] front) =>
            daemon.Connection.Send(new OutgoingMessage((ushort)kind.Type, kind.Version, kind.OldestReader, front));
        if (!Sent(MMgrReport.KindOf, (isFirst ? _first : _later)[osd]) || !Sent(MPGStats.KindOf, _pgs[round % Rounds][osd]))
        {
            throw new InvalidOperationException($"osd.{osd} cannot send: its connection is {daemon.Closed ?? "full"}");
        }
    }

    private static PerfCounterKind Kind(int number) => number % 4 == 0
        ? PerfCounterKind.Time | PerfCounterKind.Average
        : PerfCounterKind.Number | PerfCounterKind.Counter;
}
