using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.PluginSdk.Conformance;

/// <summary>The output of <c>conformance placement</c>.</summary>
internal static class PlacementReport
{
    public static async Task<string> CreateAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        var model = await host.GetPlacementModelAsync(cancellationToken);
        var (osd, bucket, pool, pg) = (model.Osds[0], model.Buckets["a"], model.Pools["ec"], model.Pgs[1]);
        var change = new PlacementChange
        {
            Out = [7],
            Reweights = new Dictionary<int, double> { [3] = 0.5 },
            Rules = new Dictionary<string, string> { ["ec"] = "two" },
            Mapped = new Dictionary<string, IReadOnlyList<int>> { [pg.Id] = pg.Crush },
            Acting = new Dictionary<string, IReadOnlyList<int>> { ["1.1"] = [2] },
            Crush = ["reweight osd.3 1"],
        };
        var result = await model.WhatIfAsync(change, cancellationToken);
        var assessment = await model.AssessAsync(new JsonObject { ["script"] = "osd out 7" }, rebuilds: true, cancellationToken);
        var upmaps = new Dictionary<string, IReadOnlyList<int>> { ["1.0"] = [0, 1] };
        var fix = new ProposedFix { Script = "osd in 0", Kind = "OUT", RestoresIo = true, Upmaps = upmaps };
        var review = (await model.ReviewFixesAsync([fix], thorough: true, cancellationToken))[0];
        var needs = pool.Needs!;
        var added = new PreviewOsd { Size = 9, CrushWeight = 1.5, Location = new Dictionary<string, string> { ["host"] = "b" } };
        var request = new PreviewRequest
        {
            Script = "osd down 7", Input = new byte[] { 1 }, NewOsds = [added], OsdUsage = true,
            Host = "a", Variables = new Dictionary<string, string> { ["osdId"] = "7" }, Prompts = true,
        };
        var preview = await host.PreviewAsync(request, cancellationToken);
        object?[] move = [result.Moves[0].Pg, Id(result.Moves[0].Source), Id(result.Moves[0].Target), result.Moves[0].Bytes];
        return JsonSerializer.Serialize(new Dictionary<string, object?[]>
        {
            ["model"] = [model.Epoch, model.IsComplete],
            ["osd"] =
            [
                osd.IsUp, osd.IsIn, osd.Reweight, osd.CrushWeight, osd.DeviceClass, osd.Location["host"], osd.Size, osd.Used, osd.Projected,
            ],
            ["bucket"] = [bucket.Type, bucket.CrushWeight, bucket.Osds],
            ["pool"] = [pool.Id, pool.Size, pool.MinSize, pool.DataShards, pool.IsErasure, pool.Rule, model.Pools["other"].Unsupported],
            ["pg"] = [pg.Id, pg.State, pg.ShardBytes, pg.Crush.Select(Id), pg.Up.Select(Id), pg.Acting.Select(Id), pg.IsMoving],
            ["targets"] = [.. model.Pgs.Select(static each => each.Mapped.Select((_, position) => each.Targets(position)))],
            ["planned"] = [model.Pgs[0].CanMove(1, 1), model.Pgs[0].CanMove(1, 1, [3, 2, 4, 5])],
            ["assessment"] =
            [
                assessment.GetProperty("verdict").GetString(), model.StatisticsError,
                model.NearfullRatio, model.BackfillfullRatio, model.FullRatio,
            ],
            ["review"] =
                [review.IsAccepted, review.Effect, review.Remedy, review.ShouldRetry, review.MovesData, review.BytesMoved, review.Risks],
            ["needs"] =
            [
                needs.CanRebuild, needs.Levels[0].MaxShards, needs.Levels[0].Weights, needs.Shortage!.DeviceClass, needs.Shortage.Excluded,
            ],
            ["preview"] =
            [
                preview.Complete, preview.BytesCancelled, preview.Reasons[0].Remedy, preview.Steps[0].IsSimulated,
                preview.After.Free, preview.After.Space[0].UsableBalanced, preview.After.Failures[0].StoppedPgs,
                preview.Steps[0].Meaning, preview.OsdUsage?[0].IsUp,
            ],
            ["copies"] = [.. model.Pgs.Take(3).Select(static each => new object?[] { each.ServesIo, each.Copies })],
            ["usage"] =
            [
                osd.Fixed, osd.Undeleted, osd.PgCount, osd.UndeletedPgs, osd.MaxPgs, osd.IsDrained, pg.ObjectsToCopy,
                pool.Free, result.Free["ec"],
            ],
            ["result"] =
            [
                move, result.MovedBytes, result.Projected[0], result.Mapped["1.0"].Select(Id),
                result.DroppedUpmaps["1.1"], result.Refused["1.2"], result.Inactive, result.Commands,
            ],
        });
    }

    private static int? Id(int osd) => osd == PlacementModel.NoOsd ? null : osd;
}
