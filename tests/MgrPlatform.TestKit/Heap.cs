namespace MgrPlatform.TestKit;

/// <summary>Measures what work leaves on the heap of the test's own process.</summary>
public static class Heap
{
    /// <summary>
    /// The bytes that one round leaves: the median of three. The heap is the test runner's too, and that of the pools of arrays, which
    /// take or give back megabytes at a moment of their own. What the work keeps, it keeps in every round.
    /// </summary>
    public static async Task<long> GrowthAsync(Func<Task> round)
    {
        var growths = new long[3];
        for (var i = 0; i < growths.Length; i++)
        {
            var before = GC.GetTotalMemory(forceFullCollection: true);
            await round();
            growths[i] = GC.GetTotalMemory(forceFullCollection: true) - before;
        }

        return growths.Order().ElementAt(1);
    }

    /// <inheritdoc cref="GrowthAsync(Func{Task})"/>
    public static Task<long> GrowthAsync(Action round) => GrowthAsync(() =>
    {
        round();
        return Task.CompletedTask;
    });
}
