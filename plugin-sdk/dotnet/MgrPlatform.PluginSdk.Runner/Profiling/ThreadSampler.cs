using System.Diagnostics;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Uses the runtime's sampler, which records the stack of every managed thread once a millisecond.</summary>
internal static class ThreadSampler
{
    private const string Provider = "Microsoft-DotNETCore-SampleProfiler";
    private const int InManagedCode = 2;
    private const int BufferMib = 8;
    private const int ClockIntervalMs = 5;

    // The runtime keeps all events of a session in memory, so a long profile consists of many short sessions.
    private static readonly TimeSpan SessionLength = TimeSpan.FromMilliseconds(500);

    public static SampleSet Stacks(ProfileRequest request)
    {
        // On a busy machine, the sampler's thread may not run during a short session.
        foreach (var milliseconds in (int[])[20, 100, 500, 2000])
        {
            var threads = Record(() => Thread.Sleep(milliseconds)).DistinctBy(static sample => sample.Event.Thread).ToList();
            if (threads.Count > 0)
            {
                var samples = new SampleSet(request);
                var names = new MethodNames();
                threads.ForEach(thread => samples.Add(Frames(names.Of(thread.Event.Stack)), 1, ThreadClocks.NameOf(thread.Event.Thread)));
                return samples;
            }
        }

        throw new TimeoutException("the sampler of .NET recorded no stacks");
    }

    /// <summary>Divides the CPU time of each thread among the samples in which it was running.</summary>
    public static SampleSet Cpu(ProfileRequest request, Task cancelled)
    {
        var samples = new SampleSet(request);
        var names = new MethodNames();
        var clocks = new ThreadClocks();
        Dictionary<int, ThreadUsage> threads = [];
        var elapsed = Stopwatch.StartNew();
        clocks.Read();
        while (elapsed.Elapsed < request.Duration && !cancelled.IsCompleted && !samples.IsTruncated)
        {
            foreach (var (sample, isManaged) in Record(ReadClocks))
            {
                var usage = threads.GetValueOrDefault(sample.Thread) ?? (threads[sample.Thread] = new ThreadUsage());

                // A thread in native code may be computing or waiting, and only its clock shows which.
                if (isManaged || clocks.RanAround(sample.Thread, sample.Timestamp))
                {
                    usage.Count(names.Of(sample.Stack));
                }
            }

            foreach (var (thread, usage) in threads)
            {
                usage.Microseconds += clocks.MicrosecondsOf(thread);
            }

            clocks.Restart();
            samples.IsTruncated = threads.Values.Sum(static usage => usage.Stacks) >= request.MaxSamples;
        }

        foreach (var usage in threads.Values)
        {
            usage.AddTo(samples);
        }

        return samples;

        void ReadClocks()
        {
            var end = elapsed.Elapsed + SessionLength;
            while (elapsed.Elapsed < end && elapsed.Elapsed < request.Duration && !cancelled.IsCompleted)
            {
                Thread.Sleep(ClockIntervalMs);
                clocks.Read();
            }
        }
    }

    private static IEnumerable<SampleSet.Frame> Frames(string[] names) => names.Select(static name => new SampleSet.Frame(name));

    private static IEnumerable<Sample> Record(Action meanwhile)
    {
        var self = ThreadClocks.CurrentThread;
        using var reader = new TraceReader(RuntimeTracing.Record(Provider, keywords: 0, BufferMib, meanwhile), Provider);
        foreach (var sample in reader.ReadEvents().Where(sample => sample.Thread != self))
        {
            yield return new Sample(sample, reader.ReadInt32() == InManagedCode);
        }
    }

    private sealed record Sample(TraceReader.TraceEvent Event, bool IsManaged);

    private sealed class ThreadUsage
    {
        private readonly Dictionary<string[], int> _counts = new(EqualityComparer<string[]>.Create(
            static (left, right) => left.AsSpan().SequenceEqual(right),
            static stack => stack.Aggregate(0, HashCode.Combine)));

        public long Microseconds { get; set; }

        public int Stacks => _counts.Count;

        public void Count(string[] stack) => _counts[stack] = _counts.GetValueOrDefault(stack) + 1;

        public void AddTo(SampleSet samples)
        {
            if (_counts.Count == 0)
            {
                Count([SampleSet.Unsampled]);
            }

            var total = _counts.Values.Sum();
            foreach (var (stack, count) in _counts)
            {
                samples.Add(Frames(stack), Microseconds * count / total);
            }
        }
    }
}
