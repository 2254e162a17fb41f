namespace MgrPlatform.Tests;

/// <summary>For tests that bound what a piece of code allocates.</summary>
internal static class Allocations
{
    // The runtime doubles its cache of casts up to 96 KiB, at the expense of whichever thread finds it full. Many times as many casts as it
    // has places bring it to that size before anything is measured.
    static Allocations()
    {
        var types = typeof(object).Assembly.GetExportedTypes();
        foreach (var target in types.Where(static type => type.IsInterface).Take(32))
        {
            foreach (var type in types)
            {
                _ = target.IsAssignableFrom(type);
            }
        }
    }

    /// <summary>The bytes that this thread has allocated so far.</summary>
    public static long OfThisThread() => GC.GetAllocatedBytesForCurrentThread();
}
