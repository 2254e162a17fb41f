using System.Runtime.CompilerServices;

/// <summary>Faults for <c>module profile</c> to find.</summary>
internal static class Planted
{
    private static readonly List<Leaked[]> Kept = [];
    private static object? _garbage;

    public static string Run(string fault)
    {
        while (fault == "spin")
        {
            _garbage = HotFunction();
        }

        if (fault == "leak")
        {
            Kept.Add(new Leaked[2500]);
            GC.KeepAlive(new byte[200_000]);
        }
        else if (fault == "crowd")
        {
            _garbage = Enumerable.Range(0, 3_000_000).Select(static _ => new object()).ToArray();
        }
        else
        {
            BlockedHandler("planted-value");
        }

        return $"{_garbage}";
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long HotFunction()
    {
        long total = 0;
        for (var number = 0; number < 10_000_000; number++)
        {
            total = (total * 31) ^ number;
        }

        return total;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void BlockedHandler(string value)
    {
        new TaskCompletionSource().Task.Wait();
        GC.KeepAlive(value);
    }

    private readonly record struct Leaked(long Value);
}
