using MgrPlatform.Manager.Daemons;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;

namespace MgrPlatform.Manager.Tests.Daemons;

[Collection(MemoryCollection.Name)]
public sealed class CounterHistoryMemoryTests
{
    [Fact]
    public async Task A_daemon_of_129_counters_takes_a_few_kilobytes()
    {
        const int Daemons = 1000;
        var layout = new CounterLayout(
            [.. Enumerable.Range(0, 129).Select(i => new CounterSchema($"c{i:D3}", "", "", i % 4 == 0 ? 5 : 10, 5, 1))]);
        var random = new Random(1);
        var values = new ulong[layout.ValueCount];
        List<CounterHistory> histories = [];

        var grown = await Heap.GrowthAsync(() => histories.AddRange(Enumerable.Range(0, Daemons).Select(_ => Filled())));
        GC.KeepAlive(histories);

        Assert.InRange(grown / Daemons, 1, 12_000);

        CounterHistory Filled()
        {
            var history = new CounterHistory();
            for (var reading = 0; reading < 25; reading++)
            {
                for (var i = 0; i < values.Length; i += 3)
                {
                    values[i] += (ulong)random.Next(0, 100_000);
                }

                history.Add(reading, layout, values);
            }

            return history;
        }
    }
}
