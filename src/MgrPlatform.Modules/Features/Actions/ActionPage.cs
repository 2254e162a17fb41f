using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>The stored form of a few consecutive actions: the value of one key.</summary>
internal sealed record ActionPage(int Format, ModuleAction[] Actions)
{
    /// <summary>A page stays below the monitors' 64 KiB for a value even if every character of its texts needs an escape.</summary>
    public const int Length = 10;

    public const int CurrentFormat = 1;

    /// <summary>Named <c>MODULE/SLOT</c>.</summary>
    public static readonly RecordSet<ActionPage> Records = new("mgr/.actions/", CurrentFormat, ActionJson.Default.ActionPage)
    {
        Fallback = "The action log omits these entries; remove the key with 'ceph config-key rm {key}'",
        IsPurged = true,
    };
}
