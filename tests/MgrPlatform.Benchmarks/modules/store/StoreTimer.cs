using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.PluginSdk;

/// <summary>Times the store's calls in .NET. See ../../Store/store.py.</summary>
public sealed class StoreTimer : MgrModule
{
    private readonly string _name = Environment.GetEnvironmentVariable("MGRP_MODULE")!;

    protected override IEnumerable<DeclaredCommand> DeclareCommands() =>
        [new($"{_name} name=operation,type=CephString name=keys,type=CephInt", "Return the seconds that an operation takes")];

    protected override async Task<CommandReply> HandleCommandAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var keys = (int)context.Command["keys"]!;
        var value = Guid.NewGuid().ToString("N");
        var began = Stopwatch.GetTimestamp();
        switch ((string?)context.Command["operation"])
        {
            case "read":
                Require(Enumerable.Range(0, keys).Count(number => Host.Store.Get($"item/{number:D6}") is not null));
                break;
            case "list":
                Require(Host.Store.WithPrefix("item/0005").Count);
                break;
            case "write":
                await WriteAsync(Host.Store);
                break;
            case "transaction":
                await Host.Store.TransactAsync(WriteAsync, cancellationToken);
                break;
        }

        return CommandReply.Success(JsonSerializer.Serialize(Stopwatch.GetElapsedTime(began).TotalSeconds));

        void Require(int found) => ArgumentOutOfRangeException.ThrowIfNotEqual(found, keys);

        async Task WriteAsync(ModuleStore store)
        {
            for (var number = 0; number < keys; number++)
            {
                await store.SetAsync($"item/{number:D6}", value, cancellationToken);
            }
        }
    }
}
