using System.Diagnostics;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.Sharing;

/// <summary>One mgrp-shared process. It exits with its last tenant; an earlier exit means that a module broke it.</summary>
internal sealed class SharedProcess
{
    private const int OwnMib = 256; // The three runtimes themselves.
    private const int QuietLooks = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan JustServed = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly HostEnvironment _env;
    private readonly List<SharedTenant> _tenants = [];
    private readonly ThreadAccounts _accounts;
    private readonly Task _watch;
    private (SharedTenant[] Culprits, string Reason)? _verdict;
    private TimeSpan _looked;

    /// <param name="broken">Called with the suspected modules and the reason.</param>
    public SharedProcess(Launcher launcher, HostEnvironment env, Action<string[], string> broken)
    {
        (Launcher, _env, _accounts) = (launcher, env, new ThreadAccounts(launcher.Id));
        _watch = WatchAsync(broken);
    }

    public Launcher Launcher { get; }

    /// <summary>Reads the process itself, so that the size matches a reading of the cgroup at the same time.</summary>
    public long ResidentBytes => ProcessTable.Stat(Launcher.Id)?.ResidentBytes ?? 0;

    /// <summary>Kills the process, and blames the module that has allocated the most memory recently.</summary>
    public void EndForGrowth(string reason)
    {
        lock (_lock)
        {
            if (_tenants.MaxBy(tenant => _accounts.Tenants[tenant.Number].NewPages) is { } culprit)
            {
                End([culprit], reason);
            }
        }
    }

    /// <returns>Null when it is ending.</returns>
    public SharedTenant? TryAdd(RunLaunch launch)
    {
        lock (_lock)
        {
            if (_verdict is not null)
            {
                return null;
            }

            var tenant = new SharedTenant(this, launch);
            _tenants.Add(tenant);
            _accounts.Tenants[tenant.Number] = new();
            return tenant;
        }
    }

    /// <summary>Its own CPU time, and an equal share of the memory.</summary>
    public ProcessUsage? UsageOf(SharedTenant tenant)
    {
        lock (_lock)
        {
            return _accounts.Tenants.TryGetValue(tenant.Number, out var account)
                ? new ProcessUsage(account.CpuTime, _accounts.ResidentBytes / _tenants.Count, 1, account.BusyLooks > 0)
                : null;
        }
    }

    /// <summary>Waits until a tenant has exited and uses no more CPU. If it does not, the whole process must be killed.</summary>
    public async Task ReleaseAsync(SharedTenant tenant)
    {
        var end = _env.Clock() + _env.Options.AbortTimeout;
        for (var quiet = 0; quiet < QuietLooks && !_watch.IsCompleted; await Task.Delay(Pause))
        {
            lock (_lock)
            {
                Look();
                quiet = tenant.Exited.IsCompleted && BusyLooks(tenant) == 0 ? quiet + 1 : 0;
                if (quiet == 0 && _env.Clock() > end)
                {
                    // A module that cannot even report that it has ended may be waiting for Python's lock.
                    var culprit = tenant.Exited.IsCompleted ? tenant : _tenants.Prepend(tenant).MaxBy(BusyLooks)!;
                    End([culprit], "the module did not stop, so the process was killed");
                }
            }
        }

        lock (_lock)
        {
            _tenants.Remove(tenant);
            _accounts.Tenants.Remove(tenant.Number);
            if (_tenants.Count > 0)
            {
                return;
            }

            End([], "");
        }

        await _watch;
    }

    private int BusyLooks(SharedTenant tenant) => _accounts.Tenants.GetValueOrDefault(tenant.Number)?.BusyLooks ?? 0;

    private void End(SharedTenant[] culprits, string reason)
    {
        _verdict ??= (culprits, reason);
        Launcher.Kill();
    }

    private void Look()
    {
        if (_env.Clock() - _looked < Pause || Launcher.HasExited || _tenants.Count == 0)
        {
            return;
        }

        _accounts.Look();
        _looked = _env.Clock();
        var largest = _tenants.MaxBy(static tenant => tenant.MemoryLimitMib)!;
        var limit = OwnMib + (long)largest.MemoryLimitMib;
        if (_accounts.ResidentBytes >> 20 > limit)
        {
            EndForGrowth($"the process used {_accounts.ResidentBytes >> 20} MiB of memory, and its limit is {limit} MiB "
                + $"('ceph config set mgr mgr/{largest.Plugin.Name}/memory_mib N' raises it)");
        }
    }

    private async Task WatchAsync(Action<string[], string> broken)
    {
        while (!await Launcher.Ended.CompletesWithinAsync(_env.Options.AccountInterval))
        {
            lock (_lock)
            {
                Look();
            }
        }

        var how = await Launcher.Ended;
        lock (_lock)
        {
            var (culprits, reason) = _verdict ??= (Suspects(), how);
            string[] names = [.. culprits.Select(static tenant => tenant.Plugin.Name).Distinct()];
            broken(names, reason);
            var who = names is [var one] ? $"module '{one}'" : $"one of {names.Length} modules";
            foreach (var tenant in _tenants)
            {
                tenant.EndWithProcess($"mgrp-shared crashed because of {who}: {reason}", !names.Contains(tenant.Plugin.Name));
            }
        }
    }

    /// <summary>A dead process does not reveal which module's thread failed. A wrong suspicion costs only one extra process.</summary>
    private SharedTenant[] Suspects()
    {
        Func<SharedTenant, bool>[] signs =
        [
            static tenant => tenant.IsCalled,
            tenant => BusyLooks(tenant) > 0 || Stopwatch.GetElapsedTime(tenant.Served) < JustServed,
        ];
        return signs.Select(sign => _tenants.Where(sign).ToArray()).FirstOrDefault(static found => found.Length > 0) ?? [.. _tenants];
    }
}
