using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Placement;

/// <summary>OSD map calculations. They run in the host, where they are fast and shared by modules of every language.</summary>
internal sealed class PlacementCalls(HostEnvironment env) : IHostFeature, IDisposable
{
    private const int MaxMoves = 10_000;

    // A search returns what it has found by this time, and the next one continues from there.
    private static readonly TimeSpan MaxSearchTime = TimeSpan.FromSeconds(20);

    // One calculation at a time, so that modules cannot take all CPUs from the manager.
    private readonly SemaphoreSlim _turn = new(1);

    public void Register(FeatureRegistry registry)
    {
        registry.Calls.Add("get_placement", CallEffect.Read, Needs.Document("osd_map"), GetPlacementAsync);
        registry.Calls.Add("get_upmaps", CallEffect.Read, Needs.Document("osd_map"), GetUpmapsAsync);
        registry.Calls.Add("get_placement_model", CallEffect.Read, Needs.Document("placement"), GetModelAsync);
        registry.Calls.Add("get_what_if", CallEffect.Read, Needs.Document("placement"), WhatIfAsync);
        registry.Calls.Add("get_assessment", CallEffect.Read, Needs.Document("placement"), AssessAsync);
        registry.Calls.Add("get_fix_reviews", CallEffect.Read, Needs.Document("placement"), ReviewAsync);
    }

    public void Dispose() => _turn.Dispose();

    private async Task<Action<Utf8JsonWriter>?> GetPlacementAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var placement = RequirePlacement();
        var pool = Number(parameters, "pool");
        var seed = PgNumber(parameters, "seed");
        var draft = ChangeReader.Draft(parameters) with { Epoch = EpochOf(parameters) };
        if (PgNumber(parameters, "first") is { } first)
        {
            var page = await ComputeAsync(() => placement.FindPage(pool, first, draft), cancellationToken) ?? throw NoPool(pool);
            return writer => WritePage(writer, first, page);
        }

        var pgs = await ComputeAsync(() => placement.FindPgs(pool, seed, draft), cancellationToken) ?? throw NoPool(pool);
        return writer =>
        {
            writer.WriteStartArray("groups");
            foreach (var pg in pgs)
            {
                WritePg(writer, pg);
            }

            writer.WriteEndArray();
        };
    }

    private async Task<Action<Utf8JsonWriter>?> GetUpmapsAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var placement = RequirePlacement();
        if (!parameters.TryGetProperty("pools", out var given) || given.ValueKind != JsonValueKind.Array
            || given.EnumerateArray().Any(static pool => pool.ValueKind != JsonValueKind.String))
        {
            throw new ModuleCallException(-Errno.Invalid, "'pools' must be a list of names");
        }

        string[] pools = [.. given.EnumerateArray().Select(static pool => pool.GetString()!)];
        var deviation = (int)Math.Clamp(Number(parameters, "max_deviation"), 1, int.MaxValue);
        var moves = (int)Math.Clamp(Number(parameters, "max_moves"), 0, MaxMoves);
        var draft = ChangeReader.Draft(parameters);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var plan = await ComputeAsync(
            () =>
            {
                timeout.CancelAfter(MaxSearchTime);
                return placement.Balance(pools, deviation, moves, draft, timeout.Token);
            },
            cancellationToken);
        return writer =>
        {
            writer.WriteNumber("moves", plan.Moves);
            writer.WriteStartObject("upmap_items");
            foreach (var (pg, items) in plan.Items)
            {
                writer.WriteStartArray(pg);
                foreach (var (from, to) in items)
                {
                    writer.WriteStartArray();
                    writer.WriteNumberValue(from);
                    writer.WriteNumberValue(to);
                    writer.WriteEndArray();
                }

                writer.WriteEndArray();
            }

            writer.WriteEndObject();
        };
    }

    private async ValueTask<RpcReply> GetModelAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var placement = RequirePlacement();
        await placement.PrepareModelAsync(cancellationToken);
        var error = await TryPrepareAsync("pg_stats", cancellationToken);
        return await WriteAsync(json => placement.Open(0).WriteModel(json, error), cancellationToken);
    }

    private async ValueTask<RpcReply> AssessAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var placement = RequirePlacement();
        var request = ChangeReader.Assessment(parameters);
        await placement.PrepareModelAsync(cancellationToken);

        // Without statistics, the result is incomplete and says so. The health comes with the monitors' quorum.
        await Task.WhenAll(TryPrepareAsync("pg_stats", cancellationToken), TryPrepareAsync("health", cancellationToken));
        await env.Backend.PrepareAsync("osd_metadata", cancellationToken);
        return await WriteAsync(json => placement.WriteAssessment(json, request, cancellationToken), cancellationToken);
    }

    // The module has just loaded the model, which has fetched the statistics or found that no manager has them.
    private async ValueTask<RpcReply> ReviewAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var placement = RequirePlacement();
        var fixes = ChangeReader.Fixes(parameters);
        var isThorough = parameters.TryGetProperty("thorough", out var thorough) && thorough.ValueKind == JsonValueKind.True;
        await env.Backend.PrepareAsync("osd_metadata", cancellationToken);
        return await WriteAsync(json => placement.WriteFixReviews(json, fixes, isThorough, cancellationToken), cancellationToken);
    }

    /// <returns>Why the document is not available; null if it is.</returns>
    private async Task<string?> TryPrepareAsync(string document, CancellationToken cancellationToken)
    {
        try
        {
            await env.Backend.PrepareAsync(document, cancellationToken);
            return null;
        }
        catch (Exception error) when (error is ModuleCallException or Commands.CommandException)
        {
            return error.Message;
        }
    }

    private async ValueTask<RpcReply> WhatIfAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var placement = RequirePlacement();
        var change = ChangeReader.Change(parameters);
        var epoch = EpochOf(parameters);
        await env.Backend.PrepareAsync("pg_stats", cancellationToken);
        return await WriteAsync(json => placement.Open(epoch).WriteWhatIf(json, change), cancellationToken);
    }

    private Task<RpcReply> WriteAsync(Action<Utf8JsonWriter> write, CancellationToken cancellationToken) =>
        ComputeAsync(() => RpcReply.OfLargeValue("value", JsonBytes.Write(write)), cancellationToken);

    private IPlacement RequirePlacement() =>
        env.Backend.Placement ?? throw new ModuleCallException(-Errno.NotSupported, "no OSD map is available");

    private async Task<T> ComputeAsync<T>(Func<T> compute, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return await Task.Run(compute, cancellationToken);
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            // The parameters have been read already. The connection would blame them for these exceptions, and log nothing.
            throw new InvalidOperationException($"the calculation failed: {error.Message}", error);
        }
        finally
        {
            _turn.Release();
        }
    }

    private static ModuleCallException NoPool(long pool) => new(-Errno.NotFound, $"there is no pool {pool}");

    private static uint? PgNumber(JsonElement parameters, string name)
    {
        if (!parameters.TryGetProperty(name, out var given) || given.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        return given.ValueKind == JsonValueKind.Number && given.TryGetUInt32(out var number)
            ? number
            : throw new ModuleCallException(-Errno.Invalid, $"'{name}' must be a PG number from 0 to {uint.MaxValue}");
    }

    // Much shorter than "groups", because parsing the reply is what a module spends its time on.
    private static void WritePage(Utf8JsonWriter writer, uint first, PlacementPage page)
    {
        writer.WriteNumber("pg_num", page.PgCount);
        writer.WriteStartArray("up");
        foreach (var pg in page.Pgs)
        {
            WriteOsds(writer, pg.Up);
        }

        writer.WriteEndArray();
        writer.WriteStartObject("others");
        foreach (var (index, pg) in page.Pgs.Index().Where(static entry => !FollowsFromUp(entry.Item)))
        {
            writer.WritePropertyName((first + index).ToString(CultureInfo.InvariantCulture));
            WritePg(writer, pg);
        }

        writer.WriteEndObject();
    }

    private static bool FollowsFromUp(PlacedPg pg) =>
        pg.Up is [var leader, ..] && pg.UpPrimary == leader && pg.ActingPrimary == leader && pg.Up.SequenceEqual(pg.Acting);

    private static void WritePg(Utf8JsonWriter writer, PlacedPg pg)
    {
        writer.WriteStartObject();
        writer.WritePropertyName("up");
        WriteOsds(writer, pg.Up);
        writer.WriteNumber("up_primary", pg.UpPrimary);
        writer.WritePropertyName("acting");
        WriteOsds(writer, pg.Acting);
        writer.WriteNumber("acting_primary", pg.ActingPrimary);
        writer.WriteEndObject();
    }

    private static void WriteOsds(Utf8JsonWriter writer, IReadOnlyList<int> osds)
    {
        writer.WriteStartArray();
        foreach (var osd in osds)
        {
            writer.WriteNumberValue(osd);
        }

        writer.WriteEndArray();
    }

    private long EpochOf(JsonElement parameters)
    {
        var epoch = Number(parameters, "epoch");
        return env.Options.Interceptor?.Documents?.TranslateEpoch(epoch) ?? epoch;
    }
}
