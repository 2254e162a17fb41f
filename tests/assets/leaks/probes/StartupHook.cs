using System;
using System.Threading;

/// <summary>.NET runs this class before a program's entry point. It prints the size of the live heap at intervals.</summary>
internal static class StartupHook
{
    private static Timer? _timer;

    public static void Initialize() => _timer = new Timer(Print, null, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(15));

    private static void Print(object? state)
    {
        var name = AppContext.GetData("HeapProbe.Name") ?? "manager";
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        var time = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        Console.Error.WriteLine($"live-heap {name} {Environment.ProcessId} {time} {GC.GetTotalMemory(false)}");
    }
}
