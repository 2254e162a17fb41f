using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <summary>
/// A module that counts its commands. Like many real ones, it reads its store only in the constructor. The key of the count depends on
/// the module's data layout. The module is correct as long as its runs do not overlap, as under ceph-mgr.
/// </summary>
internal sealed class SimulatedModule(World world, SimulatedRunner run)
{
    private const int SlowMigrationRows = 8;
    private const int SecondsPerRow = 6;

    private readonly Dictionary<string, string> _store = [];
    private readonly Dictionary<string, string> _options = [];
    private readonly SimulatedWork _work = new(world, run);
    private string? _optionAtLoad;
    private TimeSpan? _lastMigrationWrite;
    private bool _servesStandby;
    private int _count;

    /// <summary>The time of the first request that shows the host's decision to start this run.</summary>
    public TimeSpan? PreparingSince { get; private set; }

    private Code Code => run.Code;

    private SimulatedBank? Bank => Code.Has(Traits.Transfers) ? field ??= new SimulatedBank(world, run, _store) : null;

    private int Layout => Code.Has(Traits.ConvertsWhileLoading) ? Code.Version : Code.StoreVersion;

    public void Notify(string method, JsonElement parameters)
    {
        if (method is PairChanges.Store or PairChanges.Options)
        {
            var pairs = method == PairChanges.Store ? _store : _options;
            Update(pairs, parameters.GetProperty("set"));
            foreach (var key in parameters.GetProperty("removed").EnumerateArray())
            {
                pairs.Remove(key.GetString()!);
            }

            Bank?.Check();
        }
        else if (method == "job_cancelled")
        {
            _work.Cancel(parameters.GetProperty("step_id").GetInt64());
        }
    }

    public void CheckKill(string reason)
    {
        var makesProgress = world.Time.Now - _lastMigrationWrite < TimeSpan.FromSeconds(2 * SecondsPerRow);
        var hasTimedOut = reason.Contains("start_timeout_s", StringComparison.Ordinal);
        world.History.Require(!makesProgress || !hasTimedOut, "a migration that makes progress is killed", run);
    }

    /// <summary>Called at the moment at which the host sends a request.</summary>
    public void CheckRequest(string method, JsonElement parameters)
    {
        if (method == "start")
        {
            run.Term.Ports.Started(run);
        }

        switch (method)
        {
            case "initialize":
                Update(_store, parameters.GetProperty("store"));
                Update(_options, parameters.GetProperty("options"));
                Bank?.Check();
                _optionAtLoad = _options.GetValueOrDefault(Code.OptionName);
                _servesStandby = parameters.GetProperty("standby").GetBoolean();
                var isAllowed = run.Term.ActiveSince is not null || Code.Standby == (_servesStandby ? "serve" : "warm");
                world.History.Require(isAllowed, "a standby constructs a module against its manifest", run);
                break;
            case "command" when !run.HasStarted:
                var hasPredecessor = world.History.Runs.Exists(
                    other => other.Id < run.Id && other.Code.Name == Code.Name && (world.IsSidecar || other.Term == run.Term));
                world.History.Require(hasPredecessor, "a first run gets a command before 'start'", run);
                break;
            case "schedule" or "job" or "notify":
                world.History.Require(run.HasStarted, "a run gets background work before 'start'", run);
                world.History.Acted(run);
                if (method == "schedule")
                {
                    world.History.RanSchedule(run, parameters.GetProperty("due").GetDouble());
                }

                break;
            case "migrate_store":
                CheckOptions();
                break;
            case "import_state":
                PreparingSince = world.Time.Now;
                break;
            case "start" when !_servesStandby:
                PreparingSince ??= world.Time.Now;
                world.History.Started(run);
                CheckOptions();
                CheckData();
                run.StartedAt = world.Time.Now;
                break;
            case "shutdown":
                world.History.Require(!Code.Has(Traits.PartOfCeph), "one of Ceph's modules gets 'shutdown'", run);
                run.ShutdownReason = parameters.GetProperty("reason").GetString();
                if (run.ShutdownReason == "disable")
                {
                    world.History.Count("shutdowns for disable");
                    world.History.Require(run.IsDisabledByOperator, "the reason is 'disable' without an operator", run);
                }

                break;
            default:
                break;
        }
    }

    public async Task<object> HandleAsync(string method, JsonElement parameters)
    {
        switch (method)
        {
            case "initialize":
                await LoadAsync(constructs: !_servesStandby && !parameters.GetProperty("describe").GetBoolean());
                run.IsLoading = false;
                return Declare();
            case "migrate_store" when Bank is not null:
                world.History.Count("transfers of migrations");
                await Bank.TransferAsync(isAcknowledged: false);
                break;
            case "command" when Bank is not null:
                await Bank.TransferAllAsync();
                return new { retval = 0, stdout = "", stderr = "" };
            case "migrate_store":
                run.IsMigrating = true;
                await MigrateAsync();
                run.HasMigrated = true;
                world.Models[Code.Name].Migrated(run);
                break;
            case "import_state":
                world.History.Count("hand-overs");
                _count = parameters.GetProperty("state").GetInt32();
                break;
            case "start":
                await StartAsync();
                break;
            case "job":
                return await _work.RunStepAsync(parameters);
            case "command" when parameters.GetProperty("cmd").TryGetProperty("job", out _):
                await _work.StartJobAsync(parameters.GetProperty("cmd"));
                return new { retval = 0, stdout = "", stderr = "" };
            case "schedule" when world.SchedulesFail:
                throw new ModuleCallException(-Errno.InputOutput, "the schedule is broken");
            case "schedule":
                await CountAsync();
                await RaiseAlarmAsync();
                break;
            case "command":
                await CountAsync();
                await RaiseAlarmAsync();
                return new { retval = 0, stdout = $"{Code.Version}", stderr = "" };
            case "notify" when world.NotificationsFail:
                throw new ModuleCallException(-Errno.InputOutput, "the handler is broken");
            case "notify":
                run.Notifications++;
                await RaiseAlarmAsync();
                break;
            case "shutdown":
                await (Code.Has(Traits.SavesInShutdown) && !_servesStandby ? WriteAsync($"count.{Layout}", _count) : Task.CompletedTask);
                return new { state = _count };
            default:
                break;
        }

        return new { };
    }

    private static void Update(Dictionary<string, string> pairs, JsonElement changes)
    {
        foreach (var pair in changes.EnumerateObject())
        {
            pairs[pair.Name] = pair.Value.GetString()!;
        }
    }

    private static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);

    private void CheckOptions()
    {
        var (wanted, current) = (Code.Option, _options.GetValueOrDefault(Code.OptionName));
        var isRight = world.Operator.MayHaveOption(Code, _optionAtLoad) && world.Operator.MayHaveOption(Code, current);
        var detail = $"{run} needs '{wanted}', has loaded with '{_optionAtLoad}' and has '{current}'";
        world.History.Require(isRight || !run.Term.IsActive, "code runs with the options of another version", detail);
    }

    private void CheckData()
    {
        if (Code.Has(Traits.MigratesStore) && run.Term.IsActive)
        {
            var newer = _store.Keys.FirstOrDefault(key => key.Split('.') is [_, var layout, ..] && Parse(layout) > Layout);
            var isRight = (Read("layout") ?? 1) == Layout && newer is null;
            world.History.Require(isRight || world.History.HasForcedData, "code starts on the data of another version", $"{run} {newer}");
            world.Models[Code.Name].Started(run, world.Monitors.KeysOf(Code.Name));
        }
    }

    /// <summary>The command <c>peek</c> is declared as a read, but it counts too.</summary>
    private object Declare() => new
    {
        commands = new[]
        {
            new { cmd = $"{Code.Name} add", desc = "", perm = "rw" },
            new { cmd = $"{Code.Name} peek", desc = "", perm = "r" },
            new { cmd = $"{Code.Name} start name=job,type=CephString name=key,type=CephString", desc = "", perm = "rw" },
        },
        jobs = Code.Jobs.Select(name => new { name, concurrency = Code.ConcurrencyOf(name) }),
        schedules = Code.Has(Traits.HasWork) ? new[] { new { name = "count", every = $"{SimulatedWork.ScheduleSeconds}s" } }
            : Code.Has(Traits.RaisesAlarm) ? [new { name = Code.Daily, every = "1d" }]
            : [],
        notify_types = Code.Has(Traits.WatchesOsdMap) ? new[] { "osd_map", "clog" } : [],
        options = new[] { new { name = Code.OptionName, type = "int" } },
        exports_state = Code.Has(Traits.HandsOverState),
        imports_state = Code.Has(Traits.HandsOverState),
        migrates_store = Code.Has(Traits.MigratesStore | Traits.Transfers),
    };

    private async Task LoadAsync(bool constructs)
    {
        if (!run.Term.Manager.Disk.Exists(run.Start.Plugin))
        {
            throw new ModuleCallException(-Errno.NotFound, "its source file was not found");
        }

        await (constructs ? ConstructAsync() : Task.CompletedTask);
        if (Code.IsBroken && constructs)
        {
            throw new ModuleCallException(-Errno.Invalid, "the code is broken");
        }
    }

    private async Task ConstructAsync()
    {
        if (Code.Has(Traits.PartOfCeph))
        {
            var unfenced = run.Term.Clients.Find(other => other.Code.Name == Code.Name && other.HasStarted);
            world.History.Require(unfenced is null, "one of Ceph's modules is constructed before its predecessor is blocklisted", run);
        }

        if (Code.Has(Traits.WaitsForStorage | Traits.ThrowsWithoutStorage))
        {
            await run.CallHostAsync("register_client", new { addresses = $"10.0.0.1:0/{run.Id}" });
            run.Term.Clients.Add(run);
        }

        if (Code.Has(Traits.WaitsForStorage))
        {
            await world.Storage.WhenUp;
        }

        if (Code.Has(Traits.ConvertsWhileLoading))
        {
            await ConvertAsync();
        }

        // A write before the migration is an error.
        if (Code.WritesWhileLoading && !world.Upgrades.IsMigrationDue(Code))
        {
            await WriteAsync("loaded", Code.Version);
            world.History.Count("writes of constructors");
        }

        if (Code.Has(Traits.SendsWhileLoading))
        {
            await SendCommandAsync();
        }

        _count = Read($"count.{Layout}") ?? 0;
    }

    private Task<RpcReply> SendCommandAsync() =>
        run.CallHostAsync("send_command", new { cmd = new { prefix = "osd set", key = "noout", sender = $"@{run.Id}" } });

    private async Task CountAsync()
    {
        var number = ++_count;
        await WriteAsync($"count.{Layout}", number);
        world.History.Acknowledged(run, number);
    }

    private async Task RaiseAlarmAsync()
    {
        if (Code.Has(Traits.RaisesAlarm) && world.Alarm is { } alarm)
        {
            var checks = alarm.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .ToDictionary(static code => code, static code => new { severity = "error", summary = code });
            await run.CallHostAsync("set_health_checks", new { checks });
        }
    }

    private async Task StartAsync()
    {
        if (Code.Has(Traits.ThrowsWithoutStorage) && world.Storage.IsDown)
        {
            throw new ModuleCallException(-Errno.TimedOut, "RADOS timed out");
        }

        if (Code.HasUnusableAddress)
        {
            await run.Term.Ports.FailToListenAsync(run);
        }
        else if (Code.KeepsPorts)
        {
            run.Term.Ports.Taken(run, (await run.CallHostAsync("listen", new { address = "127.0.0.1", port = 0 })).Descriptor!);
        }

        if (Code.Has(Traits.WritesFileInServe) && run.Term.Manager.Disk is { WriteError: not 0 } or { IsNearlyFull: true })
        {
            _ = FailInServeAsync();
        }
    }

    private async Task FailInServeAsync()
    {
        run.WillFailInServe = true;
        await world.DelayUpToAsync(2);
        if (run.Term.Manager.Disk.WriteError == 0)
        {
            run.Term.OwnFaults.Add(Code.Name);
        }

        world.History.Count("failures in serve");
        run.Start.Calls.Notify("serve_ended", JsonSerializer.SerializeToElement(new { error = new { message = "cannot write a file" } }));
    }

    private async Task MigrateAsync()
    {
        world.Upgrades.NoteActivity();
        await (Code.SendsWhileMigrating ? SendCommandAsync() : Task.CompletedTask);
        await (Code.Migration == Migration.FailsAtOnce ? Task.CompletedTask : ConvertAsync());
        for (var row = 0; Code.Migration == Migration.IsSlow && row < SlowMigrationRows; row++)
        {
            await WriteAsync($"row.{Layout}.{row}", row);
            world.Upgrades.NoteActivity();
            _lastMigrationWrite = world.Time.Now;
            await world.Time.DelayAsync(SecondsPerRow);
        }

        _lastMigrationWrite = null;
        if (Code.Migration > Migration.IsSlow)
        {
            world.History.Count("failed migrations");
            run.Term.OwnFaults.Add(Code.Name);
            await (Code.Migration == Migration.HangsAfterWrites ? run.Ended : Task.CompletedTask);
            throw new ModuleCallException(-Errno.Invalid, "the migration step is broken");
        }

        world.History.Count(Code.Migration == Migration.IsSlow ? "slow migrations" : "quick migrations");
    }

    /// <summary>As the manual advises, it writes the new key and then removes the old one.</summary>
    private async Task ConvertAsync()
    {
        var stored = Read("layout") ?? 1;
        if (stored != Layout)
        {
            await WriteAsync($"count.{Layout}", Read($"count.{stored}") ?? 0);
            await WriteAsync("layout", Layout);
            await run.WriteAsync($"count.{stored}", null);
        }
    }

    private int? Read(string key) => _store.TryGetValue(key, out var text) ? Parse(text.Split('@')[0]) : null;

    private async Task WriteAsync(string key, int number)
    {
        var value = $"{number}@{run.Id}";
        await run.WriteAsync(key, value);
        _store[key] = value;
    }
}
