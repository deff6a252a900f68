using Daybook.Core.Features;
using Daybook.Subjects;

namespace Daybook;

/// <summary>Chooses where the keys of data subjects are kept.</summary>
public static class SubjectKeysExtensions
{
    /// <summary>Chooses the store of the keys under which <see cref="PersonalDataAttribute">personal data</see> are encrypted. A book in a
    /// folder keeps them there if nothing else is chosen.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="store">Where the keys lie.</param>
    /// <param name="wrappedBy">Has the store keep the keys encrypted themselves, under one of these, so that a copy of the store alone
    /// opens nothing. Null to keep them as they are. A store begins with it, or never has it.</param>
    public static DaybookBuilder UseSubjectKeys(this DaybookBuilder builder, ISubjectKeyStore store, IKeyProvider? wrappedBy = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(store);
        var keys = new SubjectKeyRing(wrappedBy is null ? store : new WrappedSubjectKeys(store, wrappedBy));
        builder.Setup.SubjectKeys = keys;
        return builder.Register(model => model.Feature<PersonalDataFeature>().Keys = keys);
    }

    /// <summary>Lets a book open although its key store has none of its keys: after they were lost for good, or for a copy that must not
    /// have them. Reading or writing the personal data of these subjects fails as <see cref="ErrorCode.Corrupted"/> until they are
    /// forgotten.</summary>
    public static DaybookBuilder AllowMissingSubjectKeys(this DaybookBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AllowsMissingKeys = true;
        return builder;
    }

    /// <summary>Chooses the store that is used where the application chooses none. For storage providers.</summary>
    public static DaybookBuilder UseSubjectKeysByDefault(this DaybookBuilder builder, ISubjectKeyStore store)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(store);
        var keys = new SubjectKeyRing(store) { IsDefault = true };
        builder.Setup.SubjectKeys ??= keys;
        return builder.Register(model => model.Feature<PersonalDataFeature>().Keys ??= keys);
    }
}
