using System.Globalization;

namespace MgrPlatform.Modules.Runs.Runtimes.Sharing;

/// <summary>What the threads of mgrp-shared use, by the tenant whose number is in their name. Not thread-safe.</summary>
internal sealed class ThreadAccounts(int processId)
{
    private const string Prefix = "(mgrp_";
    private const double Fading = 0.99; // The decay per sample, so that old page faults count less than recent ones.

    private Dictionary<string, (long Ticks, long Faults)> _threads = [];

    public Dictionary<long, Account> Tenants { get; } = [];

    public long ResidentBytes { get; private set; }

    public void Look()
    {
        Dictionary<string, (long Ticks, long Faults)> threads = [];
        HashSet<Account> runnable = [];
        foreach (var (thread, stat) in Read())
        {
            // Fields after the name: 1 is the state, 8 the page faults, 12 and 13 the CPU times, and 22 the process's pages.
            var (name, end) = (stat.IndexOf(Prefix, StringComparison.Ordinal), stat.LastIndexOf(')'));
            var fields = stat[(end + 2)..].Split(' ', 23);
            long Field(int number) => long.Parse(fields[number], CultureInfo.InvariantCulture);
            var (ticks, faults) = threads[thread] = (Field(11) + Field(12), Field(7));
            ResidentBytes = Field(21) * Environment.SystemPageSize;
            if (name > 0 && long.TryParse(stat.AsSpan((name + Prefix.Length)..end), out var id) && Tenants.TryGetValue(id, out var account))
            {
                var before = _threads.GetValueOrDefault(thread);
                account.CpuTime += TimeSpan.FromMilliseconds(10 * (ticks - before.Ticks));
                account.NewPages += faults - before.Faults;
                runnable.UnionWith(fields[0] == "R" ? [account] : []);
            }
        }

        _threads = threads;
        foreach (var account in Tenants.Values)
        {
            account.BusyLooks = runnable.Contains(account) ? account.BusyLooks + 1 : 0;
            account.NewPages *= Fading;
        }
    }

    private List<(string Thread, string Stat)> Read()
    {
        List<(string, string)> stats = [];
        Try(() => Array.ForEach(
            Directory.GetDirectories($"/proc/{processId}/task"),
            thread => Try(() => stats.Add((thread, File.ReadAllText($"{thread}/stat"))))));
        return stats;

        static void Try(Action read)
        {
            try
            {
                read();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // It ended meanwhile.
            }
        }
    }

    internal sealed class Account
    {
        public TimeSpan CpuTime { get; set; }

        /// <summary>The recent page faults of its threads, as an estimate of newly allocated memory.</summary>
        public double NewPages { get; set; }

        /// <summary>The number of consecutive samples in which one of its threads was runnable.</summary>
        public int BusyLooks { get; set; }
    }
}
