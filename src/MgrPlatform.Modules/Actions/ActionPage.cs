using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Actions;

/// <summary>The stored form of a few consecutive actions: the value of one key.</summary>
internal sealed record ActionPage(int Format, ModuleAction[] Actions)
{
    /// <summary>A page stays below the monitors' 64 KiB for a value even if every character of its texts needs an escape.</summary>
    public const int Length = 10;

    private const int CurrentFormat = 1;

    public static string Write(ModuleAction[] actions) =>
        JsonSerializer.Serialize(new ActionPage(CurrentFormat, actions), ActionJson.Default.ActionPage);

    /// <returns>Nothing for a page that is damaged or has a later format. The other pages are still good.</returns>
    public static IEnumerable<ModuleAction> Read(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ActionJson.Default.ActionPage) is { Format: CurrentFormat } page
                ? page.Actions.Where(static action => action is { Number: > 0 and < long.MaxValue / 2 })
                : [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
