using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A module host whose monitors keep pieces of packages, in memory.</summary>
internal sealed class PackageHost : IAsyncDisposable
{
    public TestModuleHost Test { get; private set; } = null!;

    public ConcurrentDictionary<string, byte[]> Pieces { get; private init; } = new();

    /// <summary>The prefix of each listing of keys that the host has asked for.</summary>
    public ConcurrentQueue<string> Listings { get; } = new();

    /// <summary>The errno for a piece of that key and length; 0 takes it.</summary>
    public Func<string, int, int> Refuse { get; set; } = static (_, _) => 0;

    /// <summary>Adds --grant to every installation and upgrade, because most test packages use files and so have no sandbox.</summary>
    public bool Grants { get; set; } = true;

    public string Cache => Path.Combine(Test.Folder, "state", "packages");

    /// <param name="before">A manager whose cluster this one joins, on an empty folder.</param>
    public static async Task<PackageHost> StartAsync(
        PackageHost? before = null, Action<string>? prepare = null, long? maxCopyBytes = null, int? landlockAbi = null,
        string? bundledIndex = null, TimeSpan arrivalTime = default)
    {
        var host = new PackageHost { Pieces = before?.Pieces ?? new() };
        host.Test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                backend.Monitors = (command, input) => host.Reply(backend, command, input);
                backend.Enable([.. before?.Test.Backend.EnabledModules ?? []]);
                foreach (var (key, value) in before?.Test.Backend.Store.ToArray() ?? [])
                {
                    backend.SetStoreAsync(key, value, CancellationToken.None);
                }

                foreach (var (key, value) in before?.Test.Backend.Options.ToArray() ?? [])
                {
                    backend.SetOptionAsync(key, value, CancellationToken.None);
                }

                prepare?.Invoke(plugins);
            },
            options => options with
            {
                SkipsMissing = true, IsMissed = static _ => true, MaxStoreCopyBytes = maxCopyBytes ?? options.MaxStoreCopyBytes,
                HighestLandlockAbi = landlockAbi ?? options.HighestLandlockAbi,
            },
            configure: services => services.AddSingleton(new PackageOptions
            {
                VersionMismatchGracePeriod = TimeSpan.Zero, UpgradeWatchSeconds = 0, ArrivalTime = arrivalTime,
                BundledIndex = bundledIndex ?? new PackageOptions().BundledIndex,
            }));
        await host.Test.Host.WhenSettledAsync(CancellationToken.None).WaitAsync(Eventually.Limit);
        return host;
    }

    public byte[] Package(string version, int ballast = 0, string more = "", string fields = "") =>
        File.ReadAllBytes(TestPackage.Make(Test.Folder, version, ballast, more, fields));

    public async Task<CommandResult> SayAsync(string words, byte[]? input = null, Func<bool>? hasClientGone = null, string? id = null)
    {
        var binding = ArgumentBinder.Bind(Test.Host.Commands, words.Split(' '));
        if (binding.Command is not { } command)
        {
            return binding.Failure;
        }

        if (Grants && (string?)command["prefix"] is "module install" or "module upgrade")
        {
            command["grant"] = true;
        }

        var request = new CommandRequest(command, input, CommandCaller.Local)
        {
            HasClientGone = hasClientGone ?? (static () => false),
            Id = id,
        };
        return await Test.Host.ExecuteAsync(request, CancellationToken.None);
    }

    public async Task<string> AskAsync(string words, byte[]? input = null)
    {
        var result = await SayAsync(words, input);
        Assert.True(result.IsSuccess, $"{words}: {result.Status}");
        return result.OutputText.TrimEnd('\n');
    }

    public async Task RefusesAsync(string words, byte[]? input, string reason)
    {
        var result = await SayAsync(words, input);
        Assert.False(result.IsSuccess, result.OutputText);
        Assert.True(result.Status.Contains(reason, StringComparison.Ordinal), result.Status);
    }

    public Task UntilHealthAsync(string check, string text) => Eventually.SeeAsync(
        () => string.Join('\n', Test.Backend.Checks.GetValueOrDefault(check)?.Detail ?? ["none"]),
        detail => detail.Contains(text, StringComparison.Ordinal),
        $"{check} says {text}",
        CancellationToken.None);

    public ValueTask DisposeAsync() => Test.DisposeAsync();

    private CommandResult Reply(MemoryBackend backend, JsonObject command, ReadOnlyMemory<byte> input)
    {
        var key = (string?)command["key"] ?? "";
        switch ((string)command["prefix"]!)
        {
            case "config-key dump":
                Listings.Enqueue(key);
                var found = Pieces.Keys.Where(name => name.StartsWith(key, StringComparison.Ordinal));
                return CommandResult.Success(JsonSerializer.Serialize(found.ToDictionary(static name => name, static _ => "binary")));
            case "config-key get":
                return Pieces.TryGetValue(key, out var piece) ? new(0, piece, "") : CommandResult.Failure(Errno.NotFound, "no such key");
            case "config-key set" when Refuse(key, input.Length) is not 0 and var errno:
                return CommandResult.Failure(errno, "not this one");
            case "config-key set":
                Pieces[key] = input.ToArray();
                break;
            case "config-key rm":
                Pieces.TryRemove(key, out _);
                break;
            case "mgr module enable":
                backend.Enable((string)command["module"]!);
                break;
            case "mgr module disable":
                backend.Disable((string)command["module"]!);
                break;
            default:
                return CommandDescriptions.Reply(Test.Host.Commands);
        }

        return CommandResult.Done;
    }
}
