using Daybook.Core.Rpc;
using Daybook.Diagnostics;

namespace Daybook.Core.Features;

/// <summary>Keeps a wrong name from passing for a subject without data.</summary>
internal sealed class SubjectCheck(CheckedBook book)
{
    /// <returns>False if the book has neither a key nor a stream of that name, although it could have.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no personal data can belong to the name.</exception>
    public async ValueTask<bool> RequireAsync(StreamId subject, CancellationToken cancellationToken)
    {
        var model = book.Models.Now;
        var (personal, keys) = (model.Codec.Personal, model.Codec.Personal.RequiredKeys);
        var stored = await keys.Store.FindAsync([subject.Value], cancellationToken).ConfigureAwait(false);
        if (stored.Any(key => key.ForgottenAt is null) || keys.IsLost(subject.Value) || SubjectKeyRing.IsOwn(subject.Value))
            return true;
        var category = subject.Value.Split('/')[0];
        var known = personal.Types.Concat(personal.Values?.Types ?? []).SelectMany(type => type.SubjectCategories)
            .Union(model.Aggregates.Where(each => each.Dependency is not KeyDependency { IsSubject: false }).Select(each => each.Category))
            .Order(StringComparer.Ordinal).ToList();

        // A retry must be able to finish, and a program without marks may only want the notice for its read models.
        var isExempt = (stored.Count > 0 || !personal.IsActive) && !known.Exists(each => Spelling.AreAlike(each, category));
        if (!isExempt && !known.Exists(each => subject.Value.StartsWith($"{each}/", StringComparison.Ordinal))
            && (model.AggregateOf(subject) is not null
                || !await HasRawStreamsAsync(subject, category, cancellationToken).ConfigureAwait(false)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book has no key for this subject, and '{category}' is not a category of data subjects. Use the category in " +
                $"[DataSubject], or that of the aggregate if its events name no subject. The book has: {Spelling.List(known)}.");
        return stored.Count > 0 || !personal.IsActive || book.Models.Tombstones.Has(subject.Value)
            || await book.Partitions.KeptEventsAsync(subject, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<bool> HasRawStreamsAsync(StreamId subject, string category, CancellationToken cancellationToken) =>
        category == subject.Value
            ? await book.Partitions.ReadEventsAsync(subject, null, ReadDirection.Backwards, cancellationToken).AnyAsync(cancellationToken)
                .ConfigureAwait(false)
            : await book.StreamsAsync(category, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);
}
