// The members of this folder's variants, compiled here alone.
#include "node/base/choice_members.h"
#include "placement/model/types.h"

template class shoal::Choice<shoal::placement::Message::Variant>;
template class shoal::Choice<shoal::placement::Input::Variant>;
template class shoal::Choice<shoal::placement::Effect::Variant>;
