namespace MgrPlatform.Contract;

/// <summary>One fix of <c>get_fix_reviews</c>. The SDK's <c>ProposedFix</c> explains the members.</summary>
public sealed record FixRequest(AssessmentRequest Change, string Kind, bool MovesData, bool RestoresIo, bool IsPaced);
