using System.Text;
using KiotaApi.Api.V2.Module.Shares.Routes.Shares;
using KiotaApi.Models;
using Microsoft.Kiota.Abstractions;
using Microsoft.Kiota.Abstractions.Serialization;
using static Expect;

internal static class KiotaCalls
{
    public static async Task RunAsync(decimal limit)
    {
        var routes = Connection.Kiota().Api.V2.Module.Shares.Routes;

        var page = await routes.Shares.GetAsync(
            request => request.QueryParameters = new() { Tier = GetTierQueryParameterType.Very_cold, Osd = [1, 2], Limit = 5 });
        Equal<string>("cold 1+2 5", page.Next);
        await CheckHomeAsync(page.Items[0]);
        await CheckHomeAsync(await routes.Shares["home"].GetAsync());

        // Kiota has no type for the values of a dictionary.
        var byOsd = (UntypedObject)(await routes.Osds.GetAsync()).AdditionalData["3"];
        Equal("home", ((UntypedString)byOsd.GetValue()["name"]).GetValue());

        var created = await routes.Shares.PostAsync(new() { Name = "new", Gib = 7, Bytes = 1L << 50, Ratio = 0.5 });
        Equal<(string, long?, decimal?, double?, string?)>(
            ("new", 7, 1L << 50, 0.5, null), (created.Name, created.Quota, created.Bytes, created.Ratio, created.Note));
        Equal(400, (await ThrowsAsync<Problem>(routes.Shares.PostAsync(new() { Name = "new" }))).Status);

        Equal(404, (await ThrowsAsync<ApiException>(routes.Shares["other"].GetAsync())).ResponseStatusCode);
        await routes.Shares["home"].DeleteAsync();
        Equal("there is no share other", (await ThrowsAsync<Problem>(routes.Shares["other"].DeleteAsync())).Detail);

        var forecast = await routes.Forecast.GetAsync();
        Equal<(double?, decimal?)>((null, limit), (forecast.Days, forecast.Limit)); // It also reads "Infinity" as null.
        Equal<string>("ok", await routes.State.GetAsync());
        Equal("00FF", Convert.ToHexString(BytesOf(await routes.Export.GetAsync())));
        Equal("""[{"name":"home"}]""", await KiotaJsonSerializer.SerializeAsStringAsync(await routes.Table.GetAsync()));
        Equal("""{"ok":true}""", Encoding.UTF8.GetString(BytesOf(await routes.Undeclared.GetAsync())));
    }

    private static async Task CheckHomeAsync(Share home)
    {
        Equal<(string, Guid?, string)>(("home", HomeId, "für alle"), (home.Name, home.Id, home.Note));
        Equal<Date?>(new Date(2026, 2, 1), home.Created);
        Equal<(Share_tier?, Share_target?)>((Share_tier.Very_cold, Share_target.Hot), (home.Tier, home.Target));
        Equal<(decimal?, long?, double?, double?)>((1L << 50, 1L << 40, 1.5, 0.25), (home.Bytes, home.Quota, home.Ratio, home.Load));
        Equal("a b", string.Join<string>(' ', home.Tags));
        Equal(true, (await KiotaJsonSerializer.SerializeAsStringAsync(home.Owner)).Contains("""members":["ada"]"""));

        var root = home.Parent;
        Equal<(string, string?, long?, Share_target?)>(("root", null, null, null), (root.Name, root.Note, root.Quota, root.Target));
        Equal(true, root.Parent is null && root.Owner is null);
    }
}
