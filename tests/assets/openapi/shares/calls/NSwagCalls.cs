using System.Text;
using Newtonsoft.Json;
using NSwagApi;
using static Expect;

internal static class NSwagCalls
{
    public static async Task RunAsync(double? days, decimal limit)
    {
        var client = Connection.NSwag();

        var page = await client.Get_module_shares_routes_sharesAsync(Tier.Very_cold, [1, 2], 5);
        Equal<string>("cold 1+2 5", page.Next);
        CheckHome(page.Items.First());
        CheckHome(await client.Get_module_shares_routes_shares_by_nameAsync("home"));
        CheckHome((await client.Get_module_shares_routes_osdsAsync())["3"]);

        var created = await client.Post_module_shares_routes_sharesAsync(new() { Name = "new", Gib = 7, Bytes = 1L << 50, Ratio = 0.5 });
        Equal<(string, long?, decimal, double?, string?)>(
            ("new", 7, 1L << 50, 0.5, null), (created.Name, created.Quota, created.Bytes, created.Ratio, created.Note));
        var invalid = client.Post_module_shares_routes_sharesAsync(new() { Name = "new", Gib = 101 });
        Equal(400, (await ThrowsAsync<ApiException<Problem>>(invalid)).Result.Status);

        Equal(404, (await ThrowsAsync<ApiException>(client.Get_module_shares_routes_shares_by_nameAsync("other"))).StatusCode);
        await client.Delete_module_shares_routes_shares_by_nameAsync("home");
        var missing = await ThrowsAsync<ApiException<Problem>>(client.Delete_module_shares_routes_shares_by_nameAsync("other"));
        Equal("there is no share other", missing.Result.Detail);

        var forecast = await client.Get_module_shares_routes_forecastAsync();
        Equal<(double?, decimal)>((days, limit), (forecast.Days, forecast.Limit));
        Equal<string>("ok", await client.Get_module_shares_routes_stateAsync());
        Equal("00FF", Convert.ToHexString(BytesOf((await client.Get_module_shares_routes_exportAsync()).Stream)));
        Equal("""[{"name":"home"}]""", JsonConvert.SerializeObject(await client.Get_module_shares_routes_tableAsync()));
        Equal("""{"ok":true}""", Encoding.UTF8.GetString(BytesOf((await client.Get_module_shares_routes_undeclaredAsync()).Stream)));
    }

    private static void CheckHome(Share home)
    {
        Equal<(string, Guid, string)>(("home", HomeId, "für alle"), (home.Name, home.Id, home.Note));
        Equal(new DateTime(2026, 2, 1), home.Created.Date);
        Equal<(ShareTier, ShareTarget?)>((ShareTier.Very_cold, ShareTarget.Hot), (home.Tier, home.Target));
        Equal<(decimal, long?, double?, double?)>((1L << 50, 1L << 40, 1.5, 0.25), (home.Bytes, home.Quota, home.Ratio, home.Load));
        Equal("a b", string.Join<string>(' ', home.Tags));
        Equal("""{"kind":"team","members":["ada"]}""", JsonConvert.SerializeObject(home.Owner)); // NSwag has no unions.

        var root = home.Parent;
        Equal<(string, string?, long?, ShareTarget?)>(("root", null, null, null), (root.Name, root.Note, root.Quota, root.Target));
        Equal(true, root.Parent is null && root.Owner is null);
    }
}
