using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Modules.Data.Options;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>A list in a module's declarations that a feature reads, such as <c>schedules</c>.</summary>
/// <param name="Read">Throws <see cref="FormatException"/> if the list is invalid, which fails the module's load.</param>
internal sealed record DeclarationSection(string Name, Func<DeclarationInput, IEnumerable<IDeclaredItem>> Read);

/// <param name="Json">All declarations of the module.</param>
internal sealed record DeclarationInput(JsonElement Json, ImmutableArray<OptionDeclaration> Options, Misspellings Misspellings);

/// <summary>An entry of a <see cref="DeclarationSection"/>.</summary>
internal interface IDeclaredItem
{
    string Name { get; }

    string Description { get; }

    /// <summary>The name with its main settings, for <c>mgrp module check</c>.</summary>
    string Summary { get; }

    /// <summary>The host calls it without a client, so a stop must give it time to finish.</summary>
    bool IsBackgroundWork => false;

    /// <summary>An option whose changes the host applies to this item without a reload.</summary>
    string? FollowedOption => null;
}
