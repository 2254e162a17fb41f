namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What a change of a package may do with the module's stored data.</summary>
/// <param name="IsForced">Code may start on data of a later version.</param>
/// <param name="Restores">Such data is replaced with a copy that the code can read.</param>
/// <param name="SkipsCopy">No copy is kept of data that is migrated or replaced.</param>
internal readonly record struct DataPolicy(DataPolicy.Kind Source, bool IsForced = false, bool Restores = false, bool SkipsCopy = false)
{
    internal enum Kind
    {
        /// <summary>A removal, or the return to code that ran a moment ago. It never restores a copy.</summary>
        Return,

        /// <summary><c>install</c>, <c>upgrade</c> or <c>rollback</c>. It may undo an unfinished migration.</summary>
        Command,

        /// <summary>An automatic rollback. It may also undo a finished migration, if the module has stored nothing since.</summary>
        Watch,
    }
}
