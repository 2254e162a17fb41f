namespace MgrPlatform.Manager.Tell;

/// <summary>Ceph's type bits: 1 time, 2 integer, 4 with an event count, 8 monotonic.</summary>
internal enum CounterKind
{
    Time = 1,
    Gauge = 2,
    Latency = 5,
    Count = 10,
}
