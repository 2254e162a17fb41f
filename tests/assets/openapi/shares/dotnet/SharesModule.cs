using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;

public enum Tier
{
    Hot,
    VeryCold,
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Team), "team")]
[JsonDerivedType(typeof(Person), "person")]
public abstract record Owner;

public sealed record Team(List<string> Members) : Owner;

public sealed record Person(string Email) : Owner;

public sealed record Share(
    string Name, Guid Id, DateOnly Created, Tier Tier, Tier? Target, string? Note, ulong Bytes, long? Quota, double Ratio, float Load,
    List<string> Tags, Share? Parent, Owner? Owner);

public sealed record Page<T>(List<T> Items, string? Next);

public sealed record NewShare([StringLength(8)] string Name, [Required][Range(1, 100)] int? Gib, ulong Bytes, double Ratio, string? Note);

public sealed record Forecast(double Days, ulong Limit);

public sealed class SharesModule : MgrModule
{
    private static readonly Share Root = new("root", Guid.Empty, new(2026, 1, 31), Tier.Hot, null, null, 0, null, 0, 0, [], null, null);

    private static readonly Share Home = new(
        "home", Guid.Parse("6f1c1f0e-3b0a-4c58-9d55-0a4f5f6f7a01"), new(2026, 2, 1), Tier.VeryCold, Tier.Hot, "für alle", 1UL << 50,
        1L << 40, 1.5, 0.25f, ["a", "b"], Root, new Team(["ada"]));

    [ModuleRoute("GET", "/shares")]
    public Page<Share> List(Tier tier, int[] osd, int? limit = null) =>
        new([Home, Root], $"{(tier == Tier.Hot ? "hot" : "cold")} {string.Join('+', osd)} {limit}");

    [ModuleRoute("GET", "/shares/{name}")]
    public Results<Ok<Share>, NotFound, ProblemHttpResult> Get(string name) =>
        name == Home.Name ? TypedResults.Ok(Home) : TypedResults.NotFound();

    [ModuleRoute("DELETE", "/shares/{share}")]
    public void Delete(string share)
    {
        if (share != Home.Name)
        {
            throw new CommandException(ErrorCode.NotFound, $"there is no share {share}");
        }
    }

    [ModuleRoute("POST", "/shares")]
    public Created<Share> Create(NewShare share) => TypedResults.Created(
        $"/shares/{share.Name}",
        Root with { Name = share.Name, Quota = share.Gib, Bytes = share.Bytes, Ratio = share.Ratio, Note = share.Note });

    [ModuleRoute("GET", "/osds")]
    public Dictionary<int, Share> ByOsd() => new() { [3] = Home };

    [ModuleRoute("GET", "/forecast")]
    public Forecast Predict() => new(double.PositiveInfinity, ulong.MaxValue);

    [ModuleRoute("GET", "/state")]
    public string State() => "ok";

    [ModuleRoute("GET", "/export")]
    public byte[] Export() => [0, 255];

    [ModuleRoute("GET", "/table")]
    public ResultTable Table() => ResultTable.Of([Home]).Text("name", static share => share.Name);

    [ModuleRoute("GET", "/undeclared")]
    public object Undeclared() => new { Ok = true };
}
