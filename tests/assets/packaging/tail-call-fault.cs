// The smallest program that shows a fault in the x86-64 NativeAOT runtime of .NET 11.0.0. It crashes within seconds.
//
// To stop a thread for a garbage collection, the runtime replaces a return address on its stack. It does not recognize an epilogue
// that ends with a jump to the start of its own method, so it then overwrites a saved register instead. The search of
// ImmutableSortedSet has such a recursive tail call.
//
// Directory.Build.props avoids these calls with FastTailCalls=0. That option, packaging/check_tail_calls.py and this file can go when
// the program exits with 0 in ten runs, with the runtime of packaging/RuntimeVersion.targets. Build a copy outside the repository,
// so that it does not get the option:
//
//   cp tests/assets/packaging/tail-call-fault.cs /tmp && cd /tmp && dotnet publish tail-call-fault.cs -o fault && fault/tail-call-fault
using System.Collections.Immutable;

var keys = Enumerable.Range(0, 5000).Select(number => $"key/{number}").ToArray();
var set = keys.ToImmutableSortedSet(StringComparer.Ordinal);
new Thread(() =>
{
    while (true)
    {
        GC.Collect(0);
        Thread.Yield();
    }
}) { IsBackground = true }.Start();

for (var end = Environment.TickCount64 + 30_000; Environment.TickCount64 < end;)
{
    if (!keys.All(set.Contains))
    {
        return 1;
    }
}

return 0;
