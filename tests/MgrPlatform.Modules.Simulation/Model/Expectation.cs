namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>
/// One module as the operators' manual describes it. Each method is one atomic step, and returns the states that may follow. It returns
/// none if the step must be refused.
/// </summary>
internal sealed record Expectation
{
    public const int MaxCopies = 3;

    public Package? Installed { get; init; }

    public string? Option { get; init; }

    public StoreContent Data { get; init; } = StoreContent.Empty;

    /// <summary>Newest first. An evicted copy stays here until the operator next lists the copies.</summary>
    public Copy? Copies { get; init; }

    public LastMigration? Migration { get; init; }

    /// <summary>The upgrade to the installed version can still be undone automatically.</summary>
    public bool IsWatched { get; init; }

    /// <summary>The version that an automatic undo has removed, if that was the last change of the version.</summary>
    public Code? Undone { get; init; }

    /// <summary>One bit for each open <see cref="Attempt"/> that has taken effect.</summary>
    public ulong Acted { get; init; }

    /// <summary>The bits of the imports that have taken effect, also before they were resent. A purge forgets them.</summary>
    public ulong Imported { get; init; }

    /// <summary>The bits of the upgrades that have taken effect, also before they were resent.</summary>
    public ulong Upgraded { get; init; }

    public IEnumerable<Copy> AllCopies
    {
        get
        {
            for (var copy = Copies; copy is not null; copy = copy.Older)
            {
                yield return copy;
            }
        }
    }

    public IEnumerable<Expectation> Apply(Attempt attempt) => attempt.Order switch
    {
        Order.Upgrade upgrade => Upgrade(upgrade, attempt.Bit),
        Order.Rollback rollback => RollBack(rollback),
        Order.Import import => Import(import, attempt),
        _ => [this with { Option = null, Data = StoreContent.Empty, Copies = null, Migration = null, Imported = 0 }],
    };

    /// <summary>The manager returns to the previous version by itself only if that loses nothing.</summary>
    public IEnumerable<Expectation> Undo()
    {
        if (!IsWatched || Installed?.Previous is not { } previous)
        {
            return [];
        }

        var undone = WithPreviousOption() with { Installed = previous, IsWatched = false, Undone = Installed.Code };
        if (Data.Version <= previous.Code.StoreVersion)
        {
            return [undone];
        }

        var isUntouched = Data.MigratingFrom is not null || Data.Keys == Migration?.Result;
        return isUntouched && FindUndoCopy(previous.Code) is { } copy ? [undone.Restore(copy, keepsCopy: true, isLeftover: true)] : [];
    }

    /// <summary>The manager copies the data and raises its version before the first step of a migration.</summary>
    public IEnumerable<Expectation> BeginMigration(Code code, bool keepsCopy)
    {
        var isDue = Data.Version < code.StoreVersion || (Data.Version == code.StoreVersion && Data.MigratingFrom is not null);
        if (!isDue || Installed is null || Installed.Code.StoreVersion < code.StoreVersion)
        {
            return [];
        }

        // A repeated step finds partly migrated data, so the copy of the first attempt stays the one to return to.
        var before = Data.MigratingFrom is null ? null : Migration?.Before;
        var isCopied = keepsCopy && before is null && Data.Version < code.StoreVersion;
        return
        [
            (isCopied ? Keep(Data, isRedundant: false) : this) with
            {
                Data = new StoreContent(Data.Keys, code.StoreVersion, Data.MigratingFrom ?? Data.Version),
                Migration = new LastMigration(isCopied ? Data : before),
            },
        ];
    }

    public Expectation FinishMigration() => this with
    {
        Data = Data with { MigratingFrom = null },
        Migration = Migration is null ? null : Migration with { Result = Data.Keys },
    };

    public Expectation WithCopies(IEnumerable<Copy> copies) =>
        this with { Copies = copies.Reverse().Aggregate((Copy?)null, static (older, copy) => copy with { Older = older }) };

    /// <summary>Sorts the copies that a command lists, newest first. The numbers show the age of all but the additional ones.</summary>
    public List<StoreContent> SortByAge(IReadOnlyList<StoreContent> listed)
    {
        var known = AllCopies.Select(static copy => copy.Data).ToList();
        var sorted = listed.Where(data => !IsAdditional(data)).ToList();
        foreach (var data in known.Where(IsAdditional).Intersect(listed))
        {
            var older = sorted.FindIndex(other => known.IndexOf(other) > known.IndexOf(data));
            sorted.Insert(older < 0 ? sorted.Count : older, data);
        }

        return sorted;
    }

    public bool IsAdditional(StoreContent data) => AllCopies.Any(copy => copy.Data == data && copy.IsAdditional);

    /// <summary>An additional copy does not evict copy 1, so it can exceed the limit until the next copy is made.</summary>
    public int AllowedCopies(IEnumerable<StoreContent> listed) => listed.Any(IsAdditional) ? MaxCopies + 1 : MaxCopies;

    /// <summary>The state after the evictions that the operator has not seen yet: first redundant copies, and then the oldest.</summary>
    public Expectation AfterEvictions() =>
        WithCopies(AllCopies.Intersect(AllCopies.OrderBy(static copy => copy.IsRedundant).Take(MaxCopies)));

    public override string ToString() =>
        $"version {Installed?.Code.Version} after {Installed?.Previous?.Code.Version}, option '{Option}', data {Data}";

    private IEnumerable<Expectation> Upgrade(Order.Upgrade order, ulong bit)
    {
        var code = order.Code;
        if (Installed?.Code == code)
        {
            // A resent upgrade does not set its option again, so another command may have changed that since.
            return Option == code.Option || (Upgraded & bit) != 0 ? [this] : [];
        }

        if (order.IsFirst != Installed is null)
        {
            return [];
        }

        var change = Option == code.Option ? null : new OptionChange(Option, code.Option);
        var previous = Installed?.Previous is { } older ? Installed with { Previous = new Package(older.Code) } : Installed;
        var upgraded = this with { Installed = new Package(code, previous, change), Option = code.Option };
        return (upgraded with { IsWatched = true, Undone = null, Upgraded = Upgraded | bit }).FitData(order);
    }

    private IEnumerable<Expectation> RollBack(Order.Rollback order) =>
        Installed?.Previous is { } previous && order.From?.Version == Installed.Code.Version
            ? (WithPreviousOption() with { Installed = new Package(previous.Code), IsWatched = false, Undone = null }).FitData(order)
            : [];

    private IEnumerable<Expectation> Import(Order.Import order, Attempt attempt)
    {
        if ((Imported & attempt.Bit) != 0)
        {
            return [this]; // The client has resent it.
        }

        // A manager may not have scanned the newest version of a plugin directory yet.
        var isTooNew = Installed?.Code is { } code && code.Has(Traits.Package) && code.StoreVersion < order.Data.Version;
        if (isTooNew)
        {
            return [];
        }

        // An import that fails halfway has already given up the old data, and the next import can take its place.
        var imported = Replace(order.Data, !order.SkipsCopy, isLeftover: false) with { Imported = Imported | attempt.Bit };
        return attempt.HasMetFailure ? [imported, Replace(StoreContent.HalfReplaced, !order.SkipsCopy, isLeftover: false)] : [imported];
    }

    private Expectation WithPreviousOption() =>
        Installed?.Option is { } change && change.After == Option ? this with { Option = change.Before } : this;

    /// <summary>Older code never gets newer data, unless the operator forces that.</summary>
    private IEnumerable<Expectation> FitData(Order order)
    {
        var code = Installed!.Code;
        if (Data.Version <= code.StoreVersion)
        {
            return [this];
        }

        var unwatched = this with { IsWatched = false };
        var readable = AllCopies.Select(static copy => copy.Data).Where(data => data.Version <= code.StoreVersion)
            .OrderBy(data => data.MigratingFrom is not null && data != Migration?.Before).ToList();
        if (order.RestoresData && readable.Count > 0)
        {
            // With too many copies, the newest readable one may have been evicted.
            var choices = AllCopies.Count() > MaxCopies ? readable : readable[..1];
            return choices.Select(copy => unwatched.Restore(copy, !order.SkipsCopy, isLeftover: false));
        }

        if (order.IsForced)
        {
            var from = Data.MigratingFrom < code.StoreVersion ? Data.MigratingFrom : null;
            return [this with { Data = new StoreContent(Data.Keys, code.StoreVersion, from), Migration = null }];
        }

        return Data.MigratingFrom is not null && FindUndoCopy(code) is { } before
            ? [unwatched.Restore(before, !order.SkipsCopy, isLeftover: true)]
            : [];
    }

    private StoreContent? FindUndoCopy(Code code) =>
        Migration is { Before: { } before } && before.Version <= code.StoreVersion ? before : null;

    private Expectation Restore(StoreContent restored, bool keepsCopy, bool isLeftover) =>
        WithCopies(AllCopies.Select(copy => copy.Data == restored ? copy with { IsRedundant = true } : copy))
            .Replace(restored, keepsCopy, isLeftover);

    private Expectation Replace(StoreContent wanted, bool keepsCopy, bool isLeftover)
    {
        var fits = !isLeftover || Data.Keys.Length <= StoreContent.MaxCopyBytes;
        var isWorthKeeping = keepsCopy && fits && Data.Keys.Length > 0 && Data.Keys != wanted.Keys;
        var isAdditional = Data.MigratingFrom is not null && Migration?.Before is not null;
        return (isWorthKeeping ? Keep(Data, isLeftover, isAdditional) : this) with { Data = wanted, Migration = null };
    }

    private Expectation Keep(StoreContent data, bool isRedundant, bool isAdditional = false) =>
        isAdditional && AllCopies.Any(copy => copy.Data == data && !copy.IsAdditional)
            ? WithCopies(AllCopies.Select(copy => copy.Data == data ? copy with { IsRedundant = isRedundant } : copy))
            : WithCopies([new Copy(data, isRedundant, isAdditional), .. AllCopies.Where(copy => copy.Data != data)]);

    /// <param name="Option">What the upgrade to it did to the option; null if it left it as it was.</param>
    public sealed record Package(Code Code, Package? Previous = null, OptionChange? Option = null);

    public sealed record OptionChange(string? Before, string? After);

    /// <summary>A linked list, because states are compared by value.</summary>
    /// <param name="IsRedundant">It has been restored, or has only the leftovers of a migration that was undone.</param>
    /// <param name="IsAdditional">It holds an unfinished migration that has a copy, so it is numbered after the other copies.</param>
    public sealed record Copy(StoreContent Data, bool IsRedundant, bool IsAdditional, Copy? Older = null);

    /// <param name="Before">Its copy; null if it has none.</param>
    /// <param name="Result">The keys at its end.</param>
    public sealed record LastMigration(StoreContent? Before, string? Result = null);
}
