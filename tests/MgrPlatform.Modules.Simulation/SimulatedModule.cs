using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <summary>
/// A module that counts its commands. Like many real ones, it reads its store only in the constructor. The key of the count depends on
/// the module's data layout. The module is correct as long as its runs do not overlap, as under ceph-mgr.
/// </summary>
internal sealed class SimulatedModule(World world, SimulatedRunner run)
{
    private readonly Dictionary<string, string> _store = [];
    private bool _servesStandby;
    private int _count;

    /// <summary>The time of the first request that shows the host's decision to start this run.</summary>
    public TimeSpan? PreparingSince { get; private set; }

    private Code Code => run.Code;

    private int Layout => Code.Has(Traits.ConvertsWhileLoading) ? Code.Version : Code.StoreVersion;

    public void UpdateStore(JsonElement pairs)
    {
        foreach (var pair in pairs.EnumerateObject())
        {
            _store[pair.Name] = pair.Value.GetString()!;
        }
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
                UpdateStore(parameters.GetProperty("store"));
                _servesStandby = parameters.GetProperty("standby").GetBoolean();
                var isAllowed = run.Term.ActiveSince is not null || Code.Standby == (_servesStandby ? "serve" : "warm");
                world.History.Require(isAllowed, "a standby constructs a module against its manifest", run);
                break;
            case "command" when !run.HasStarted:
                var hasPredecessor = world.History.Runs.Exists(
                    other => other.Id < run.Id && other.Code.Name == Code.Name && (world.IsSidecar || other.Term == run.Term));
                world.History.Require(hasPredecessor, "a first run gets a command before 'start'", run);
                break;
            case "import_state":
                PreparingSince = world.Time.Now;
                break;
            case "start" when !_servesStandby:
                PreparingSince ??= world.Time.Now;
                world.History.Started(run);
                run.HasStarted = true;
                break;
            case "shutdown" when parameters.GetProperty("reason").GetString() == "disable":
                world.History.Count("shutdowns for disable");
                world.History.Require(run.IsDisabledByOperator, "the reason is 'disable' without an operator", run);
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
                return Declare();
            case "migrate_store":
                world.History.Count("migrations");
                await ConvertAsync();
                break;
            case "import_state":
                world.History.Count("hand-overs");
                _count = parameters.GetProperty("state").GetInt32();
                break;
            case "start" when Code.Has(Traits.ThrowsWithoutStorage) && world.Storage.IsDown:
                throw new ModuleCallException(-Errno.TimedOut, "RADOS timed out");
            case "start" when Code.HasUnusableAddress:
                await run.Term.Ports.FailToListenAsync(run);
                break;
            case "start" when Code.KeepsPorts:
                run.Term.Ports.Taken(run, (await run.CallHostAsync("listen", new { address = "127.0.0.1", port = 0 })).Descriptor!);
                break;
            case "command":
                var number = ++_count;
                await WriteAsync($"count.{Layout}", number);
                world.History.Acknowledged(run, number);
                return new { retval = 0, stdout = $"{Code.Version}", stderr = "" };
            case "shutdown":
                var saves = Code.Has(Traits.SavesInShutdown) && parameters.GetProperty("reason").GetString() != "disable";
                await (saves ? WriteAsync($"count.{Layout}", _count) : Task.CompletedTask);
                return new { state = _count };
            default:
                break;
        }

        return new { };
    }

    /// <summary>The command <c>peek</c> is declared as a read, but it counts too.</summary>
    private object Declare() => new
    {
        commands = new[]
        {
            new { cmd = $"{Code.Name} add", desc = "", perm = "rw" },
            new { cmd = $"{Code.Name} peek", desc = "", perm = "r" },
        },
        exports_state = Code.Has(Traits.HandsOverState),
        imports_state = Code.Has(Traits.HandsOverState),
        migrates_store = Code.Has(Traits.DeclaresStoreVersion),
    };

    private async Task LoadAsync(bool constructs)
    {
        if (!run.Term.Manager.Disk.Exists(run.Start.Plugin))
        {
            throw new ModuleCallException(-Errno.NotFound, "its source file was not found");
        }

        await (constructs ? ConstructAsync() : Task.CompletedTask);
        if (Code.IsBroken)
        {
            throw new ModuleCallException(-Errno.Invalid, "the code is broken");
        }
    }

    private async Task ConstructAsync()
    {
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

        if (Code.Has(Traits.SendsWhileLoading))
        {
            await run.CallHostAsync("send_command", new { cmd = new { prefix = "osd set", key = "noout", sender = $"@{run.Id}" } });
        }

        _count = Read($"count.{Layout}") ?? 0;
    }

    private async Task ConvertAsync()
    {
        var stored = Read("layout") ?? 1;
        if (stored != Layout)
        {
            await WriteAsync($"count.{Layout}", Read($"count.{stored}") ?? 0);
            await WriteAsync("layout", Layout);
        }
    }

    private int? Read(string key) =>
        _store.TryGetValue(key, out var text) ? int.Parse(text.Split('@')[0], CultureInfo.InvariantCulture) : null;

    private async Task WriteAsync(string key, int number)
    {
        var value = $"{number}@{run.Id}";
        await run.CallHostAsync("set_store", new { key, value });
        _store[key] = value;
    }
}
