using System.Buffers;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>Counters of a daemon whose newest values are stored contiguously.</summary>
public interface IPackedCounters
{
    /// <summary>Appends a number for each counter, and two for an average: its sum and its count.</summary>
    /// <param name="time">When they were reported, in seconds since 1970; zero if never.</param>
    /// <returns>The counters' schemas. Daemons that declare the same counters share one array.</returns>
    CounterSchema[] CopyLatest(IBufferWriter<ulong> values, out double time);
}
