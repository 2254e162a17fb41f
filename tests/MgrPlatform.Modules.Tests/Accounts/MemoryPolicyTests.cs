using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Supervision;

namespace MgrPlatform.Modules.Tests.Accounts;

/// <summary>The limit is 1,000 MiB, so growth counts from 800 MiB, and the reserve begins at 900 MiB.</summary>
public sealed class MemoryPolicyTests
{
    private const long Mib = 1 << 20;
    private const string Manager = "manager";
    private const string Other = "other process";

    private readonly Dictionary<string, long> _mib = new() { [Manager] = 100, [Other] = 0, ["large"] = 500, ["small"] = 50 };
    private MemoryPolicy _policy = new();
    private TimeSpan _now;

    private long Used => _mib.Values.Sum();

    [Theory]
    [InlineData(1, 86_400)]
    [InlineData(1, 0.25)]
    [InlineData(40, 0.25)]
    [InlineData(130, 0.25)]
    public void The_module_that_grew_is_restarted_before_the_limit_and_not_the_largest(int mib, double seconds)
    {
        var verdict = GrowUntilVerdict("small", mib, seconds);

        Assert.Equal("small", OnlyRestart(verdict).Name);
        Assert.InRange(Used, 800, 999);
    }

    [Theory]
    [InlineData(Manager, true)]
    [InlineData(Other, false)]
    public void Growth_outside_the_modules_is_reported_up_to_the_limit(string process, bool isOwn)
    {
        Assert.Equal(new MemoryVerdict.Report(isOwn), GrowUntilVerdict(process, 5, 1));
        while (Used < 1000)
        {
            _mib["small"] += Used % 20 == 0 ? 2 : 0;
            Assert.Equal(new MemoryVerdict.Report(isOwn), Grow(process, 5, 1));
        }
    }

    [Fact]
    public void A_module_that_grew_and_then_stayed_stable_is_restarted_only_when_it_grows_again()
    {
        Grow("large", 0, 1);
        Assert.IsType<MemoryVerdict.Enough>(Grow("large", 230, 1));
        Grow("large", 0, 3600);

        Assert.IsType<MemoryVerdict.Report>(GrowUntilVerdict(Manager, 5, 1));
        Assert.Equal(("large", 235L), OnlyRestart(Grow("large", 5, 1)));
    }

    [Fact]
    public void One_large_allocation_that_fits_is_not_extrapolated()
    {
        Grow("small", 0, 0.25);

        Assert.IsType<MemoryVerdict.Enough>(Grow("small", 240, 0.25));
        Assert.IsType<MemoryVerdict.Enough>(Grow("small", 0, 0.25));
    }

    [Fact]
    public void No_second_module_is_restarted_while_the_memory_of_the_first_is_being_freed()
    {
        Grow("small", 0, 0.25);
        _mib["large"] += 100;
        Assert.Equal(("small", 160L), OnlyRestart(Grow("small", 160, 0.25)));
        _mib.Remove("small", out var dying);

        Assert.IsType<MemoryVerdict.Enough>(Grow(Other, dying, 0.25));
        Assert.Equal(("large", 130L), OnlyRestart(Grow("large", 30, 0.25)));
    }

    [Fact]
    public void A_cgroup_that_is_full_from_the_start_is_reported() => Assert.Equal(new MemoryVerdict.Report(false), Grow(Other, 300, 1));

    [Theory]
    [InlineData(1, 3, 1)]
    [InlineData(2, 3, 20)]
    [InlineData(3, 12, 4)]
    public void Several_leaks_never_reach_the_limit_or_restart_a_stable_module(int seed, int leaks, int maxMibPerSample)
    {
        var random = new Random(seed);
        var runs = 0;
        var running = Enumerable.Range(0, leaks).Select(static number => $"leak {number}").ToList();
        running.ForEach(name => _mib[name] = 10);
        for (var sample = 0; sample < 2000; sample++)
        {
            running.ForEach(name => _mib[name] += random.Next(maxMibPerSample + 1));
            Assert.InRange(Used, 0, 999);
            var restarts = (Grow(Manager, 0, 0.25) as MemoryVerdict.Restart)?.Processes ?? [];
            foreach (var name in restarts.Select(static restart => (string)restart.Process))
            {
                Assert.True(running.Remove(name), $"{name} does not leak");
                _mib.Remove(name);
                running.Add($"run {++runs}");
                _mib[running[^1]] = 10;
            }
        }
    }

    private static (string Name, long GrowthMib) OnlyRestart(MemoryVerdict verdict)
    {
        var (process, growthBytes) = Assert.Single(Assert.IsType<MemoryVerdict.Restart>(verdict).Processes);
        return ((string)process, growthBytes / Mib);
    }

    private MemoryVerdict GrowUntilVerdict(string process, long mib, double seconds)
    {
        var verdict = Grow(process, 0, seconds);
        while (verdict is MemoryVerdict.Enough && Used < 1000)
        {
            verdict = Grow(process, mib, seconds);
        }

        return verdict;
    }

    private MemoryVerdict Grow(string process, long mib, double seconds)
    {
        _mib[process] += mib;
        _now += TimeSpan.FromSeconds(seconds);
        var modules = _mib.Where(static entry => entry.Key is not (Manager or Other))
            .ToDictionary(static entry => (object)entry.Key, static entry => entry.Value * Mib);
        _policy = _policy.Next(new MemorySample(_now, new CgroupMemory(1000 * Mib, Used * Mib), _mib[Manager] * Mib, modules));
        return _policy.Verdict;
    }
}
