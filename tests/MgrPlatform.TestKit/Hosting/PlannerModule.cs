using System.Globalization;

namespace MgrPlatform.TestKit.Hosting;

/// <summary>A Python module with schedules, a table and secrets. It writes the start and the end of each run to a journal.</summary>
public static class PlannerModule
{
    public const string Name = "planner";

    /// <summary>Of the schedule <c>job</c>. No test lasts this long, and no other timer has this length.</summary>
    public static readonly TimeSpan JobTimeout = TimeSpan.FromSeconds(4321);

    private const string Manifest = """
        {"name": "planner", "language": "python", "sandbox": false, "held_changes": "succeed",
         "capabilities": {"commands": ["osd set", "planner login"]}}
        """;

    private const string Source = """
        import os, threading
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option
        from mgrp import Column, Table, cron, every, route

        def note(*words):
            with open('JOURNAL', 'a') as journal:
                journal.write(' '.join(map(str, words)) + '\n')

        def ms(time):
            return round(time.timestamp() * 1000) if time else 0

        class Module(MgrModule):
            MODULE_OPTIONS = [
                Option('interval', type='secs', default=0, runtime=True),
                Option('work', type='float', default=0, runtime=True),
                Option('behavior', type='str', default='', runtime=True),
                Option('port', type='int', default=1),
                Option('token', type='str', default='', secret=True, runtime=True),
            ]

            @every(option='interval')
            def tick(self, run):
                note('start', ms(run.due), ms(run.previous))
                if run.cancelled.wait(self.get_module_option('work')):
                    threading.Event().wait(0.3)  # Cleaning up takes longer than a process needs to exit.
                note('end', ms(run.due))

            @cron('0 2 29 2 *', timezone='Europe/Berlin', timeout_s=4321)
            def job(self):
                behavior = self.get_module_option('behavior')
                if behavior == 'fail':
                    raise ValueError('rejected: ' + self.get_module_option('token'))
                if behavior == 'hang':
                    self.log.warning('the job hangs')
                    threading.Event().wait()
                if behavior == 'crash':
                    os._exit(3)
                if behavior == 'flag':
                    self.mon_command({'prefix': 'osd set', 'key': 'noout'})
                if behavior == 'login':
                    self.check_mon_command({'prefix': 'planner login', 'pin': 'inner-pin'})

            @route('GET', '/hang')
            def hang(self, request):
                threading.Event().wait()

            @CLIReadCommand('planner pools')
            def pools(self):
                columns = [Column('name'), Column('used', 'bytes'), Column('full', 'percent')]
                return Table(columns, [['caf\xe9', 1536, 1.0], ['no', 0, None]])

            @CLIReadCommand('planner token')
            def token(self):
                self.log.warning('using %s', self.get_module_option('token'))
                return 0, str(self.get_module_option('token')), ''

            @CLIWriteCommand('planner renew')
            def renew(self):
                self.set_module_option('token', 'renewed-token')

            @CLIWriteCommand('planner login', secret_args=['pin'])
            def login(self, pin: str):
                self.log.warning('got %s', pin)
                return 0, str(len(pin)), ''
        """;

    public static void Write(string plugins, string journal)
    {
        TestModuleHost.WriteFile(plugins, Name, "module.py", Source.Replace("JOURNAL", journal, StringComparison.Ordinal));
        TestModuleHost.WriteFile(plugins, Name, "plugin.json", Manifest);
    }

    /// <summary>The runs of the schedule <c>tick</c>, in the order in which they started.</summary>
    public static List<JournalRun> ReadJournal(string journal)
    {
        List<JournalRun> runs = [];
        var text = File.Exists(journal) ? File.ReadAllText(journal) : "";
        foreach (var words in text.Split('\n').SkipLast(1).Select(static line => line.Split(' ')))
        {
            var due = long.Parse(words[1], CultureInfo.InvariantCulture);
            if (words[0] == "start")
            {
                runs.Add(new JournalRun(due, long.Parse(words[2], CultureInfo.InvariantCulture), EndedInTurn: false));
            }
            else if (runs[^1].Due == due)
            {
                runs[^1] = runs[^1] with { EndedInTurn = true };
            }
        }

        return runs;
    }

    /// <summary>Waits until another run has started.</summary>
    public static Task UntilNextRunAsync(string journal, CancellationToken cancellationToken)
    {
        var before = ReadJournal(journal).Count;
        return Eventually.SeeAsync(() => ReadJournal(journal).Count, count => count > before, "another run starts", cancellationToken);
    }

    /// <summary>Lists the runs that were doubled, that overlapped, or that did not know of their predecessor.</summary>
    public static IEnumerable<string> FindViolations(List<JournalRun> runs) => runs.Zip(runs.Skip(1))
        .Where(static pair => pair.Second.Due <= pair.First.Due || pair.Second.Previous != pair.First.Due || !pair.First.EndedInTurn)
        .Select(static pair => $"{pair.First} was followed by {pair.Second}");

    /// <param name="Due">In milliseconds since 1970.</param>
    /// <param name="EndedInTurn">It ended before the next one started.</param>
    public sealed record JournalRun(long Due, long Previous, bool EndedInTurn);
}
